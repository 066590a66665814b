#pragma once

#include "functions/function.h"

namespace aerolith {

/// Returns true for rank, dense_rank, percent_rank and cume_dist with WITHIN GROUP. A bound call of one has these
/// arguments: a string with one encoded HypotheticalOrder per sort key, the hypothetical values, and the sort keys.
inline bool is_hypothetical_set(const AggregateFunction& function) {
    return function.spec->ordered_set && function.signature.variadic_element == type_oid::kAny;
}

struct HypotheticalOrder {
    bool descending, nulls_first;

    char encode() const { return static_cast<char>('0' + 2 * descending + nulls_first); }
    static HypotheticalOrder decode(char code) { return {(code & 2) != 0, (code & 1) != 0}; }
};

}  // namespace aerolith
