//! `[lock]`: how the buyers lock.

use fencepost_faults::toml::{Keys, Maybe, Row, Table, Time, Value, string, written};
use fencepost_models::shop::LockUse;

use crate::keys::ZERO;
use crate::scenario::{Backend, Recipe};

/// The keys of a recipe, and those that several have. These can stand beside recipes for which they do nothing, so that
/// two scenarios can differ in a single word.
fn keys(keys: &mut Keys<'_, '_>, recipe: &mut Recipe, lock_use: &mut LockUse) {
    recipe.keys(keys);
    recipe.option_keys(keys, lock_use);
    let limit = "how long a buyer waits for the lock before it gives up; without this key, for ever; \
         `0s` asks once, if the library can";
    keys.key("try_for", limit, Maybe(Time::from(ZERO)), &mut lock_use.try_for);
}

/// `own` is the recipe that the name `own` stands for.
pub(super) fn read_lock<'a>(
    root: &mut Table<'a>,
    own: Option<&Recipe>,
    lock_use: &mut LockUse,
) -> Option<(Value<'a>, Recipe)> {
    let mut table = root.required("lock", "lock.recipe = \"set-nx\"")?.table()?;
    let value = table.required("recipe", "recipe = \"set-nx\"")?;
    let own = own.filter(|recipe| matches!(recipe, Recipe::Own(_))).cloned();
    let recipes = Recipe::list().iter().cloned().chain(own);
    let recipes: Vec<_> = recipes.map(|recipe| (recipe.as_str(), recipe)).collect();
    let mut recipe = value.one_of("recipe", &recipes)?;
    keys(&mut Keys::reading(&mut table), &mut recipe, lock_use);
    recipe.check(&mut table);
    check_try_for(&recipe, lock_use, &mut table);
    recipe.set_ignored_lease_aside(lock_use);
    table.finish();
    Some((value, recipe))
}

fn check_try_for(recipe: &Recipe, lock_use: &LockUse, table: &mut Table<'_>) {
    let is_in_vain = lock_use.try_for == Some(ZERO) && !recipe.can_ask_once();
    if let Some(value) = table.get("try_for").filter(|_| is_in_vain) {
        let name = recipe.as_str();
        let message =
            format!("`try_for` is 0s: a client of `{name}` would give up before any answer");
        value.problem(message, "expected the time for one try, such as \"20ms\"", None);
    }
}

pub(super) fn check_fit(recipe: &(Value<'_>, Recipe), backend: Option<&(Value<'_>, Backend)>) {
    let (recipe_value, recipe) = recipe;
    if recipe.fits(backend.map(|(_, backend)| backend)) {
        return;
    }
    let fitting = recipe.backends();
    let fitting: Vec<&str> = fitting.iter().map(Backend::as_str).collect();
    let (name, choices) = (recipe.as_str(), fitting.join(", "));
    match backend {
        Some((value, backend)) => {
            let message = format!("`{name}` cannot lock on `{}`", backend.as_str());
            value.problem(
                message,
                "expected another backend",
                Some(format!("accepted: {choices}")),
            );
        }
        None => {
            let help = format!("add a section [backend] with one of these kinds: {choices}");
            recipe_value.problem(
                format!("`{name}` needs a backend"),
                "there is no [backend]",
                Some(help),
            );
        }
    }
}

/// The keys of a lock beside `recipe`.
pub(super) fn rows(recipe: &Recipe, lock_use: &LockUse) -> Vec<Row> {
    Row::list(|list| keys(list, &mut recipe.with_ignored_lease(lock_use), &mut lock_use.clone()))
}

pub(super) fn write_lock(recipe: &Recipe, lock_use: &LockUse) -> String {
    let usual = Recipe::named(recipe.as_str()).unwrap_or_else(|| recipe.clone());
    let (name, defaults) = (string(recipe.as_str()), rows(&usual, &LockUse::default()));
    format!("\n[lock]\nrecipe = {name}\n{}", written(&rows(recipe, lock_use), &defaults))
}
