#include "functions/families.h"

namespace aerolith {
namespace {

constexpr WindowSpec kWindows[] = {
    {3100, "row_number() -> bigint", WindowKind::kRowNumber,
     "Number of the current row within its partition, counting from 1."},
    {3101, "rank() -> bigint", WindowKind::kRank, "Rank of the current row, with gaps: the row number of its first peer."},
    {3102, "dense_rank() -> bigint", WindowKind::kDenseRank,
     "Rank of the current row, without gaps: the number of its peer group."},
    {3103, "percent_rank() -> double precision", WindowKind::kPercentRank,
     "Relative rank of the current row: (rank - 1) / (partition rows - 1)."},
    {3104, "cume_dist() -> double precision", WindowKind::kCumeDist,
     "Cumulative distribution: the fraction of partition rows that precede or are peers of the current row."},
    {3105, "ntile(integer) -> integer", WindowKind::kNtile,
     "Bucket number of the current row when the partition is divided into n nearly equal buckets."},
    {3106, "lag(anyelement) -> anyelement", WindowKind::kLag, "Value at the previous row of the partition."},
    {3107, "lag(anyelement, integer) -> anyelement", WindowKind::kLag, "Value at the given number of rows before the current row."},
    {3108, "lag(anycompatible, integer, anycompatible) -> anycompatible", WindowKind::kLag,
     "Value at the given number of rows before the current row, or a default if there is no such row."},
    {3109, "lead(anyelement) -> anyelement", WindowKind::kLead, "Value at the next row of the partition."},
    {3110, "lead(anyelement, integer) -> anyelement", WindowKind::kLead, "Value at the given number of rows after the current row."},
    {3111, "lead(anycompatible, integer, anycompatible) -> anycompatible", WindowKind::kLead,
     "Value at the given number of rows after the current row, or a default if there is no such row."},
    {3112, "first_value(anyelement) -> anyelement", WindowKind::kFirstValue,
     "Value at the first row of the window frame."},
    {3113, "last_value(anyelement) -> anyelement", WindowKind::kLastValue,
     "Value at the last row of the window frame."},
    {3114, "nth_value(anyelement, integer) -> anyelement", WindowKind::kNthValue,
     "Value at the n-th row of the window frame, counting from 1."},
};

}  // namespace

std::span<const WindowSpec> window_functions() {
    return kWindows;
}

}  // namespace aerolith
