#include "executor/filters/key_filter.h"

#include <doctest/doctest.h>

#include "executor/keys/key_table.h"

using namespace aerolith;

TEST_CASE("A filter finds all keys that it has, and few others") {
    constexpr int kKeys = 100'000;
    auto hash_of = [](int key) { return hash_key(std::to_string(key)); };
    KeyFilter even(KeyFilter::bytes_for(kKeys)), odd(KeyFilter::bytes_for(kKeys));
    for (int key = 0; key < kKeys; key += 2) even.add(hash_of(key));
    for (int key = 1; key < kKeys; key += 2) odd.add(hash_of(key));
    KeyFilter all = KeyFilter::decode(even.encode()).value();
    REQUIRE(all.add_all(odd));
    int missed = 0, wrong = 0;
    for (int key = 0; key < kKeys; ++key) missed += !all.may_have(hash_of(key));
    for (int key = kKeys; key < 2 * kKeys; ++key) wrong += all.may_have(hash_of(key));
    CHECK(missed == 0);
    CHECK(wrong < kKeys / 50);
    MESSAGE("of ", kKeys, " other keys ", wrong, " pass");
}

TEST_CASE("A filter that is too large, damaged or not there lets everything pass") {
    CHECK(KeyFilter::bytes_for(1e9) == 0);
    CHECK(!KeyFilter::decode("x").ok());
    const KeyFilter none = KeyFilter::decode("").value();
    CHECK(none.is_empty());
    CHECK(none.may_have(17));
    CHECK(!KeyFilter(1024).add_all(none));
}
