#include "catalog/key_forms.h"

#include <doctest/doctest.h>

namespace aerolith::key_forms_test {
namespace {

TEST_CASE("an index from another version of its collation is rejected until it is rebuilt") {
    IndexDescriptor index{.name = "by_name", .method = "btree"};
    index.columns.push_back({.number = 1, .type = {type_oid::kText}, .collation = "de-x-icu"});
    use_key_rule(index.columns[0], {"de-x-icu", ""}, true);
    REQUIRE(index.columns[0].form == IndexColumn::Form::kCollated);
    CHECK(check_collation_versions(index).ok());

    index.columns[0].collation_version = "1.0";
    const Status outdated = check_collation_versions(index);
    REQUIRE(!outdated.ok());
    CHECK(outdated.error().state() == SqlState::kObjectNotInPrerequisiteState);

    refresh_collation_versions(index);
    CHECK(check_collation_versions(index).ok());
}

}  // namespace
}  // namespace aerolith::key_forms_test
