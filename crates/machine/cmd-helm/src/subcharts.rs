//! Chooses the subcharts of a chart and passes values down and up (`pkg/chartutil`: dependencies.go, coalesce.go).

use json::{Value, json};

use crate::chart::Chart;
use crate::version;

/// The most charts that aliases can make of one.
const MOST: usize = 1_000;

fn at<'a>(values: &'a Value, path: &str) -> Option<&'a Value> {
    path.split('.').try_fold(values, |value, key| value.get(key))
}

/// Fills in the defaults that `values` lacks. Unless it `keeps_nulls`, a null removes the default.
pub fn fill_in(values: &mut Value, defaults: &Value, keeps_nulls: bool) {
    let Some(fields) = values.as_object_mut() else { return };
    for (key, default) in defaults.as_object().into_iter().flatten() {
        match fields.get_mut(key) {
            None => drop(fields.insert(key, default.clone())),
            Some(Value::Null) if !keeps_nulls => drop(fields.remove(key)),
            Some(own) => fill_in(own, default, keeps_nulls),
        }
    }
}

impl Chart {
    /// The dependencies in `Chart.yaml`.
    pub fn dependencies(&self) -> &[Value] {
        self.metadata["dependencies"].items()
    }

    /// The chart for these values: with subcharts under their aliases, without disabled ones, and with imported values.
    ///
    /// # Errors
    /// The values of a subchart are no map.
    pub fn resolved(mut self, set: &Value) -> Result<Self, String> {
        self.choose(set, "", &mut 0)?;
        self.import()?;
        Ok(self)
    }

    /// The values that templates get, with those of subcharts under their names.
    ///
    /// # Errors
    /// The values of a subchart are no map.
    pub fn values_with(&self, set: &Value) -> Result<Value, String> {
        self.coalesce(set.clone(), false)
    }

    fn coalesce(&self, mut values: Value, keeps_nulls: bool) -> Result<Value, String> {
        for (key, default) in self.values.as_object().into_iter().flatten() {
            // A null for a subchart must live on until it meets the subchart's default.
            let is_subchart = self.charts.iter().any(|below| below.name() == key.as_str());
            match values.get_mut(key.as_str()) {
                None => values[key.as_str()] = default.clone(),
                Some(Value::Null) if !keeps_nulls => drop(values.make_object().remove(key)),
                Some(own) => fill_in(own, default, keeps_nulls || is_subchart),
            }
        }
        for below in &self.charts {
            let mut own = values.get(below.name()).cloned().unwrap_or_else(|| json!({}));
            if !own.is_object() {
                return Err(format!("type mismatch on {}: %!t({own})", below.name()));
            }
            let mut global = values.get("global").cloned().unwrap_or_else(|| json!({}));
            fill_in(&mut global, &own["global"], true);
            own["global"] = global;
            values[below.name()] = below.coalesce(own, keeps_nulls)?;
        }
        Ok(values)
    }

    fn choose(&mut self, set: &Value, path: &str, count: &mut usize) -> Result<(), String> {
        let mut wanted = self.dependencies().to_vec();
        if wanted.is_empty() {
            return Ok(());
        }
        let is_meant = |chart: &Chart, one: &Value| {
            let range = one["version"].text();
            one["name"] == chart.name() && version::fits(chart.text("version"), range) == Some(true)
        };
        let all = std::mem::take(&mut self.charts);
        self.charts.extend(all.iter().filter(|chart| !wanted.iter().any(|one| is_meant(chart, one))).cloned());
        for one in &mut wanted {
            *count += 1;
            if *count > MOST {
                return Err(format!("the chart has more than {MOST} dependencies"));
            }
            let found = all.iter().find(|chart| is_meant(chart, one)).cloned();
            if one["alias"].as_str().is_some_and(|alias| !alias.is_empty()) {
                one["name"] = one["alias"].clone();
            }
            self.charts.extend(found.map(|mut chart| {
                chart.metadata["name"] = one["name"].clone();
                chart
            }));
        }
        let values = self.values_with(set)?;
        let (mut enabled, disabled): (Vec<_>, Vec<_>) =
            wanted.into_iter().partition(|one| is_enabled(one, &values, path));
        self.charts.retain(|chart| !disabled.iter().any(|one| one["name"] == chart.name()));
        enabled.iter_mut().for_each(|one| one["enabled"] = true.into());
        self.metadata["dependencies"] = enabled.into();
        self.charts.iter_mut().try_for_each(|below| below.choose(&values, &format!("{path}{}.", below.name()), count))
    }

    /// Carries out `import-values`. The chart's own values take precedence.
    fn import(&mut self) -> Result<(), String> {
        self.charts.iter_mut().try_for_each(Self::import)?;
        if self.dependencies().is_empty() {
            return Ok(());
        }
        let (mut values, mut imported) = (self.coalesce(json!({}), true)?, json!({}));
        for one in self.dependencies() {
            for entry in one["import-values"].items() {
                let text = |value: &Value| value.text().to_owned();
                let (child, parent) = match entry.as_str() {
                    Some(name) => (format!("exports.{name}"), String::new()),
                    None => (text(&entry["child"]), text(&entry["parent"])),
                };
                let table = at(&values, &format!("{}.{child}", text(&one["name"]))).filter(|found| found.is_object());
                let keys = parent.rsplit('.').filter(|key| !key.is_empty()).take(100);
                let wrap = |inner, key| Value::Object([(key, inner)].into_iter().collect());
                fill_in(&mut imported, &table.map_or(Value::Null, |table| keys.fold(table.clone(), wrap)), true);
            }
        }
        fill_in(&mut values, &imported, true);
        self.values = values;
        Ok(())
    }

    /// The files in `crds` of the chart and its subcharts, with their paths.
    pub fn definitions(&self) -> Vec<(String, String)> {
        let is_manifest = |path: &str| [".yaml", ".yml", ".json"].iter().any(|end| path.ends_with(end));
        let own = self.below("crds/").filter(|(path, _)| is_manifest(path)).map(|(path, text)| (path.to_owned(), text));
        let others =
            self.charts.iter().flat_map(Self::definitions).map(|(path, text)| (format!("charts/{path}"), text));
        own.chain(others).map(|(path, text)| (format!("{}/{path}", self.name()), text)).collect()
    }
}

/// The first condition that has a value decides. Otherwise one true tag is enough.
fn is_enabled(dependency: &Value, values: &Value, path: &str) -> bool {
    let mut conditions = dependency["condition"].text().trim().split(',');
    let tags = dependency["tags"].items().iter().filter_map(|tag| values["tags"].get(tag.as_str()?)?.as_bool());
    let condition = conditions.find_map(|condition| at(values, &format!("{path}{condition}"))?.as_bool());
    condition.or(tags.max()).unwrap_or(true)
}
