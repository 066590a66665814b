#pragma once

#include <map>

#include "extensions/support/definitions.h"
#include "types/json/jsonb.h"

// The hstore extension (PostgreSQL 15 manual, F.18): sets of string key/value pairs. A value is stored as a jsonb
// object of strings and nulls; jsonb and hstore order keys the same way.
namespace aerolith::hstore {

/// Collects key/value pairs. For duplicate keys, the first value is kept.
class Pairs {
  public:
    void add(std::string_view key, NullableBytes value);
    /// Appends the hstore value to `bytes`.
    Datum finish(std::string& bytes) const;
    /// Returns the hstore value, as the result of a RowFunction.
    Value value() const;

  private:
    struct KeyOrder {
        bool operator()(std::string_view left, std::string_view right) const {
            return compare_jsonb_keys(left, right) < 0;
        }
    };
    std::map<std::string, std::string, KeyOrder> items_;
};

/// Returns the pairs of an hstore value, in key order. They point into `value`.
std::vector<std::pair<std::string_view, NullableBytes>> pairs_of(std::string_view value);
/// Returns the value of `key`, or nullopt if it is NULL or absent.
NullableBytes fetch(std::string_view value, std::string_view key);
/// Returns whether `key` is present.
bool has_key(std::string_view value, std::string_view key);
/// Returns error 22004 for a NULL key.
Error null_key();

/// Implements NativeType::describe.
void describe_hstore(TypeInfo& type);
/// Returns the functions that convert from and to arrays, records, sets and JSON.
std::vector<NativeFunction> conversions();

}  // namespace aerolith::hstore
