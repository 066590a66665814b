#pragma once

namespace aerolith {

/// Returns the n_distinct statistic as PostgreSQL stores it: the number of distinct values or, if that exceeds a tenth
/// of the rows, their negated fraction of the rows.
inline double distinct_share(double distinct, double rows) {
    return rows > 0 && distinct > rows / 10 ? -distinct / rows : distinct;
}

}  // namespace aerolith
