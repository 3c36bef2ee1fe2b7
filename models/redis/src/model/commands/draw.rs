//! Draws places in a collection at random, for `HRANDFIELD` and `SRANDMEMBER`.

use crate::model::resp::Reply;
use crate::random::Random;

/// More elements than this are not drawn with repetition. Redis has no such limit: it fills its
/// memory until it is killed.
const REPEATED_MAX: u64 = 1 << 20;

/// So many different places in order, or for a negative count so many of which some may be the same.
pub(super) fn places(random: &mut Random, length: usize, count: i64) -> Result<Vec<usize>, Reply> {
    if count >= 0 {
        return Ok(different_places(random, length, count.unsigned_abs()));
    }
    if count.unsigned_abs() > REPEATED_MAX {
        return Err(Reply::error("ERR value is out of range"));
    }
    Ok((count..0).map(|_| any_place(random, length)).collect())
}

pub(super) fn any_place(random: &mut Random, length: usize) -> usize {
    random.below(length as u64) as usize
}

/// So many places, each choice equally likely: each is taken with the probability that is needed to
/// come to the number.
fn different_places(random: &mut Random, length: usize, wanted: u64) -> Vec<usize> {
    let mut missing = wanted.min(length as u64);
    let mut places = Vec::new();
    for place in 0..length {
        let left = (length - place) as u64;
        if missing == left || random.ratio(missing, left) {
            places.push(place);
            missing -= 1;
        }
    }
    places
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_choice_of_places_comes_about_equally_often() {
        let mut random = Random::new(1, 1);
        let mut seen = [0; 4];
        for _ in 0..40_000 {
            let places = different_places(&mut random, 4, 2);
            assert!(places.len() == 2 && places[0] < places[1]);
            places.into_iter().for_each(|place| seen[place] += 1);
        }
        assert!(seen.iter().all(|times| (19_500..20_500).contains(times)), "{seen:?}");
        assert_eq!(different_places(&mut random, 3, 9), [0, 1, 2]);
        assert_eq!(different_places(&mut random, 3, 0), [0; 0]);
    }
}
