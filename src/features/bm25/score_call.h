#pragma once

#include "features/bm25/index_options.h"
#include "planner/logical/expr.h"

// The operator <@>: its right operand, and the indexes that the binder finds for its left one.
namespace aerolith {

class BindContext;

/// A value of the type bm25query, which is stored and printed as `index:text`. The views point into that value.
struct Bm25Query {
    std::string_view index;  ///< a possibly qualified name without a colon, or empty
    std::string_view words;

    /// Returns the right operand of `call`, which has the type text or bm25query, given its bytes.
    static Bm25Query of(const Expr& call, std::string_view operand);
    static Result<Bm25Query> parse(std::string_view value);
    std::string text() const;
};

/// What the binder knows about a call of <@>. It is stored in hidden arguments, so that copies of the call keep it.
struct ScoreCall {
    /// The owner of the view that contains the call, or kInvalidOid for the current user.
    Oid reader = kInvalidOid;
    /// True if row security keeps the query from using the statistics of `indexes`.
    bool is_secured = false;
    /// The index for a query that names none, or kInvalidOid.
    Oid default_index = kInvalidOid;
    /// The bm25 indexes on the left operand.
    std::vector<Oid> indexes;

    static ScoreCall of(const Expr& call);
};

/// Implements NativeFunction::bind. A missing index is an error only when the call is evaluated, because a dump creates
/// views before indexes.
Status bind_score_call(BindContext& context, Expr& call);

/// Returns the expression below the casts from one type of strings, or of arrays of them, to another.
const Expr& document_below_casts(const Expr& document);

}  // namespace aerolith
