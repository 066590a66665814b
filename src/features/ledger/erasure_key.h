#pragma once

#include "features/ledger/ledger_access.h"
#include "functions/text/collation_key.h"

namespace aerolith {

/// The value by which an erasure selects row versions. The ledger stores values as text, in the type that their column
/// had at the time.
class ErasureKey {
  public:
    /// Matches only exactly `text`, which must outlive the key. For a column whose type is no longer known.
    explicit ErasureKey(std::string_view text) : text_(text) {}
    /// Also matches the values that equal `text` under the default equality and the collation of `column`.
    static Result<ErasureKey> of(std::string_view text, const RelationDescriptor& table,
                                 const ColumnDescriptor& column, SessionContext& session);

    /// Returns whether the column with the attnum `number` matches in `fields` (LedgerEntry::fields). NULL never
    /// matches. Fails if a user-defined comparison function does.
    Result<bool> matches(std::string_view fields, std::int16_t number) const;
    /// Fails if the text is not valid input for the column's current type. It can still match versions from before a
    /// type change.
    Status check_valid() const;

  private:
    Result<bool> equals(const Value& other) const;
    Result<Value> comparison_key(const Value& value) const;

    std::string_view text_;
    Type type_{};
    const Collation* collation_ = nullptr;
    std::optional<KeyRule> rule_;  // set under a nondeterministic collation
    std::optional<Value> value_;
    std::optional<Error> invalid_;
};

}  // namespace aerolith
