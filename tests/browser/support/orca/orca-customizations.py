"""Makes Orca write what it would say into the file that SPEECH_LOG names. Orca loads this from its settings folder."""

import json
import os

from orca import settings, speech

# There is no voice and no display for braille, and the tests know which keys they have pressed.
settings.speechServerFactory = None
settings.speechFactoryModules = []
settings.enableBraille = False
settings.enableSound = False
settings.enableKeyEcho = False


def write(text, *_voice, **_options):
    """Adds an utterance to the log, as a line of JSON."""
    with open(os.environ["SPEECH_LOG"], "a", encoding="utf-8") as log:
        log.write(json.dumps(text) + "\n")


speech._speak = write
speech.speakCharacter = write
# Orca begins to read each new page aloud, which the first key ends. Without a voice, it would read to the end at once.
speech.sayAll = lambda *_text: None
