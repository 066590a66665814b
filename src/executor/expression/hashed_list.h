#pragma once

#include "executor/keys/key_batch.h"
#include "executor/keys/key_table.h"

namespace aerolith {

/// Returns the type to encode values of both types as, so that equal values get equal hash keys. Returns kInvalidOid if
/// there is no such type.
Oid hashed_key_type(Oid left, Oid right);

/// Evaluates `x = ANY (array)` and `x <> ALL (array)` with a hash table of the elements.
class HashedList {
  public:
    /// Returns nullptr unless `any_all` is `x = ANY (array)` or `x <> ALL (array)` with a built-in equality operator.
    static std::unique_ptr<HashedList> make(const Expr& any_all);
    HashedList(Oid key_type, bool is_negated);

    /// Writes the result for the first `count` of `values` to `out`. Returns false, with nothing written, if the array
    /// has been searched too rarely so far to pay for hashing it. The caller then compares with each element.
    Result<bool> evaluate(const Vector& values, std::size_t count, const Vector& array, Vector& out,
                          EvalContext& eval);

  private:
    Status build(EvalContext& eval);

    const KeyEncoder encoder_;
    const bool is_negated_;
    /// The array of the last call. `compared_` counts the values compared with it, and `elements_` is its hash table.
    Vector array_;
    std::size_t compared_ = 0;
    std::unique_ptr<KeyTable> elements_;
    bool has_null_ = false;
    KeyBatch keys_;
};

}  // namespace aerolith
