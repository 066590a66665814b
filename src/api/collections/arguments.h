#pragma once

#include <initializer_list>
#include "api/core/json.h"

namespace aerolith::api::collections {

/// Reads the members of a JSON object in a request. A null member counts as absent. All errors have SQLSTATE 22023.
class Arguments {
  public:
    /// Checks that `object` has only `known` members. `label` names the object in errors. Both must outlive the result.
    static Result<Arguments> of(const Json& object, std::string_view label,
                                std::initializer_list<std::string_view> known);

    /// Returns a member, or nullptr.
    const Json* find(std::string_view name) const;
    /// Returns a member as JSON text, or an empty string.
    std::string json(std::string_view name) const;
    /// Returns a member that must be a nonempty string, or an empty string.
    Result<std::string> string(std::string_view name) const;
    /// Returns a member that must be a Boolean, or false.
    Result<bool> flag(std::string_view name) const;
    /// Returns a member that must be a nonnegative integer, or 0.
    Result<std::int64_t> count(std::string_view name) const;
    /// Returns the error for a member that is not `expected`, such as "an array".
    Error invalid(std::string_view name, std::string_view expected) const;

  private:
    Arguments(const Json& object, std::string_view label) : object_(&object), label_(label) {}

    const Json* object_;
    std::string_view label_;
};

/// Returns `failure` with `place`, such as "line 7", before its message.
inline Error located(Error failure, std::string_view place) {
    failure.diagnostic().message = fmt::format("{}: {}", place, failure.message());
    return failure;
}

/// Converts JSON from a client to jsonb. Fails like parse_request_json(), but allows the nesting depth of jsonb.
Result<std::string> request_jsonb(std::string_view text);

/// Checks that `json` is an object, and returns its member "_id", or an empty string if it has none. The member is a
/// string, a number, or {"$oid": string} as mongoexport writes it.
Result<std::string> embedded_id(std::string_view json);
/// Fails with 22023 unless `id` has 1 to 1,024 bytes.
Status check_document_id(std::string_view id);

/// A field of a sort order or of an index.
struct SortField {
    std::string path;
    bool descending = false;
};

/// Parses an object such as {"age": -1, "name": 1}, which has at most 16 members.
Result<std::vector<SortField>> parse_sort_fields(const Json& object);

}  // namespace aerolith::api::collections
