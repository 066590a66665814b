#include "executor/rows/current_layout.h"

#include <doctest/doctest.h>

#include "types/record/record.h"
#include "types/test_types.h"
#include "types/user_defined/user_defined_type.h"

namespace aerolith::current_layout_test {
namespace {

// Published types stay registered, so no other test may use these OIDs.
constexpr Oid kRow = 910001, kRowArray = 910002;

/// Checks a record with fields of the named types against the row type kRow.
Status check_record_of(std::initializer_list<std::string_view> types) {
    RecordBuilder record(types.size());
    for (const std::string_view type : types)
        record.add("a", Vector::constant(TRY(parse_value(*test_type(type).first, -1, "1"))), 0);
    return check_current_layout(kRow, Datum::of<std::string_view>(record.bytes()));
}

TEST_CASE("a record must have the number and the types of the fields of its row type") {
    publish_type(make_row_type(kRow, "layout_row", kRowArray, {{"a", {type_oid::kText}}}));
    CHECK(check_record_of({"text"}).ok());
    CHECK(check_record_of({"varchar"}).ok());
    for (const Status& status : {check_record_of({"int4"}), check_record_of({"text", "text"})}) {
        REQUIRE(!status.ok());
        CHECK(status.error().state() == SqlState::kDatatypeMismatch);
    }
}

}  // namespace
}  // namespace aerolith::current_layout_test
