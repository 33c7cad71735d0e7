//! The Common Expression Language (CEL), which admission policies use (`cel-spec`, `doc/langdef.md`, with the libraries
//! of `staging/src/k8s.io/apiserver/pkg/cel/library`). Types are checked at run time.

mod check;
mod eval;
mod functions;
mod lexer;
mod parser;
mod value;

pub use check::{check, check_fields};
pub use eval::{Scope, run};
pub use parser::parse;
pub use value::Value;

#[cfg(test)]
mod tests {
    use super::*;
    use json::json;

    fn check(expression: &str, expected: Result<&str, &str>) {
        let object = json!({
            "metadata": { "name": "web", "labels": { "app": "web" } },
            "spec": { "replicas": 3, "containers": [
                { "name": "a", "image": "nginx:1.27", "resources": { "limits": { "memory": "1Gi" } } },
                { "name": "b", "image": "redis" },
            ] },
        });
        let mut scope = Scope::default();
        scope.put("object", Value::of(&object));
        let found = parse(expression).map_err(|wrong| wrong.why).and_then(|parsed| run(&parsed, &scope));
        let found = found.map(|value| value.to_json().to_string());
        assert_eq!(found.as_deref().map_err(String::as_str), expected, "{expression}");
    }

    #[test]
    fn expressions_have_the_values_that_the_language_says() {
        check("object.spec.replicas <= 5", Ok("true"));
        check("1 + 2 * 3 - -4", Ok("11"));
        check("7 / 2 + 7 % 4", Ok("6"));
        check("'a' + \"b\\n\" + r'\\d'", Ok("\"ab\\n\\\\d\""));
        check("object.metadata.name.startsWith('w') && !(object.spec.replicas > 5 || false)", Ok("true"));
        check("object.spec.replicas > 2 ? 'many' : 'few'", Ok("\"many\""));
        check("object.spec.containers.all(c, c.image.contains(':'))", Ok("false"));
        check("object.spec.containers.exists(c, c.image.matches('^nginx:[0-9.]+$'))", Ok("true"));
        check("object.spec.containers.filter(c, has(c.resources)).map(c, c.name)", Ok("[\"a\"]"));
        check("object.spec.containers.map(c, c.name == 'b', c.image)", Ok("[\"redis\"]"));
        check("has(object.metadata.annotations) || 'app' in object.metadata.labels", Ok("true"));
        check("'web' in ['web', 'db'] && size(object.spec.containers) == 2", Ok("true"));
        check("object.metadata.labels['app']", Ok("\"web\""));
        check("object.metadata.?annotations[?'x'].orValue('none')", Ok("\"none\""));
        check("{'a': 1, 'b': [true, null]}.b", Ok("[true,null]"));
        check("quantity('1Gi').isGreaterThan(quantity('500Mi'))", Ok("true"));
        check("int('42') == 42 && string(3) == '3' && double(2) == 2.0 && type(1) == int", Ok("true"));
        check("'a,b'.split(',').join('-').upperAscii()", Ok("\"A-B\""));
        check("duration('1h30m') > duration('45m')", Ok("true"));
        check("object.metadata.?annotations.or(object.metadata.?labels).value().app", Ok("\"web\""));
        check("object.metadata.?labels.or(object.metadata.?name).value().app", Ok("\"web\""));
        check("[object.?spec.hasValue(), object.?nope.hasValue()]", Ok("[true,false]"));
        check("['abcabc'.indexOf('b'), 'abcabc'.lastIndexOf('b'), 'abc'.indexOf('x')]", Ok("[1,4,-1]"));
        check("['abcd'.substring(1), 'abcd'.substring(1, 3), 'abcd'.charAt(2)]", Ok("[\"bcd\",\"bc\",\"c\"]"));
        check("[' a '.trim(), 'aba'.replace('a', 'x'), 'AbC'.lowerAscii()]", Ok("[\"a\",\"xbx\",\"abc\"]"));
        check("['a1b22'.find('[0-9]+')] + 'a1b22'.findAll('[0-9]+')", Ok("[\"1\",\"1\",\"22\"]"));
        check("0x10 + 1", Ok("17"));
    }

    #[test]
    fn what_may_be_missing_is_a_value_too() {
        check("optional.of(3).value() + optional.none().orValue(4)", Ok("7"));
        check("[optional.ofNonZeroValue(''), optional.ofNonZeroValue('a')].unwrapOpt()", Ok("[\"a\"]"));
        check("[?object.?nope, ?object.metadata.?name, 'x']", Ok("[\"web\",\"x\"]"));
        check("{?'a': object.?nope, 'b': 1, ?'c': optional.of(2)}", Ok("{\"b\":1,\"c\":2}"));
        check("object.metadata.?name.optMap(name, name + '!').orValue('')", Ok("\"web!\""));
        check("object.?nope.optMap(name, name + '!').hasValue()", Ok("false"));
        check("object.?metadata.optFlatMap(m, m.?name).orValue('')", Ok("\"web\""));
        check("[1, 2, 3].first().value() + [1, 2, 3].last().value()", Ok("4"));
        check("[?1]", Err("no such overload"));
        check("optional.none().value()", Err("optional.none() dereference"));
        check("sets.contains([1, 2, 3], [3, 1]) && !sets.intersects([1], [2])", Ok("true"));
    }

    #[test]
    fn objects_are_made_by_the_names_of_their_types() {
        let object = "Object{spec: Object.spec{replicas: 2, ?paused: optional.none()}}";
        check(object, Ok("{\"spec\":{\"replicas\":2}}"));
        check("[JSONPatch{op: 'test', path: '/a/' + jsonpatch.escapeKey('b/c~')}].size()", Ok("1"));
        assert_eq!(super::check(object, &["object", "Object"], false), Ok(()));
        let unknown = super::check(object, &["object"], false).expect_err("no such type");
        assert!(unknown.contains("undeclared reference to 'Object' (in container '')"), "{unknown}");
    }

    #[test]
    fn what_is_wrong_with_an_expression_is_shown_where_it_is() {
        let told = |text: &str| super::check(text, &["object"], true).expect_err("it is wrong");
        let (first, rest) = told("object.spec.replicas <=")
            .split_once(" expecting ")
            .map(|(a, b)| (a.to_owned(), b.to_owned()))
            .expect("both");
        assert_eq!(first, "compilation failed: ERROR: <input>:1:24: Syntax error: mismatched input '<EOF>'");
        assert!(rest.ends_with("IDENTIFIER}\n | object.spec.replicas <=\n | .......................^"), "{rest}");
        let unknown = "compilation failed: ERROR: <input>:1:1: undeclared reference to 'foo' (in container '')\n | foo.bar == 1\n | ^";
        assert_eq!(told("foo.bar == 1"), unknown);
        assert_eq!(told("object.spec.replicas"), "must evaluate to bool but got dyn");
        assert_eq!(told("'a'"), "must evaluate to bool but got string");
        assert_eq!(super::check("object.spec.all(x, x > 1)", &["object"], true), Ok(()));
    }

    #[test]
    fn what_cannot_be_worked_out_says_why() {
        check("object.spec.foo.bar == 1", Err("no such key: foo"));
        check("object.spec.foo == 1 || true", Ok("true"));
        check("false && object.spec.foo == 1", Ok("false"));
        check("1 / 0", Err("division by zero"));
        check("9223372036854775807 + 1", Err("integer overflow"));
        check("object.spec.replicas + 'a'", Err("no such overload"));
        check("[1][3]", Err("index out of bounds: 3"));
        check("nobody == 1", Err("undeclared reference to 'nobody' (in container '')"));
        check(&"(".repeat(400), Err("expression nests too deeply"));
        let all = "[1,1,1,1,1,1,1,1,1,1]";
        let mut many = "true".to_owned();
        for name in ["a", "b", "c", "d", "e", "f", "g", "h"] {
            many = format!("{all}.all({name}, {many})");
        }
        check(&many, Err("operation cancelled: actual cost limit exceeded"));
    }
}
