#include "types/widening.h"

namespace aerolith {

namespace {

constexpr std::int32_t kMaxSecondDigits = 6;

bool is_varying_text(Oid type) {
    return type == type_oid::kText || type == type_oid::kVarchar;
}

/// The typmod of numeric(p, s) is (p << 16 | s) + 4. The scales must be equal and the precision must not shrink.
bool is_wider_numeric(std::int32_t from, std::int32_t to) {
    constexpr std::int32_t kHeader = 4;
    return from > kHeader && ((from - kHeader) & 0xffff) == ((to - kHeader) & 0xffff) && to >= from;
}

}  // namespace

bool is_widening(Type from, Type to) {
    if (from.oid != to.oid && !(is_varying_text(from.oid) && is_varying_text(to.oid))) return false;
    if (from.typmod == to.typmod || to.typmod < 0) return true;
    switch (to.oid) {
        case type_oid::kVarchar:
            return from.typmod >= 0 && from.typmod <= to.typmod;
        case type_oid::kNumeric:
            return is_wider_numeric(from.typmod, to.typmod);
        case type_oid::kTime:
        case type_oid::kTimetz:
        case type_oid::kTimestamp:
        case type_oid::kTimestamptz:
            return to.typmod >= kMaxSecondDigits || (from.typmod >= 0 && from.typmod <= to.typmod);
        default:
            return false;
    }
}

}  // namespace aerolith
