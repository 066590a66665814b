#include "ddl/tables/stored_type.h"

#include <doctest/doctest.h>

namespace aerolith::stored_type_test {
namespace {

TEST_CASE("an index stores the type of its expression") {
    constexpr Oid kStored = 920001, kOther = 920002;
    IndexDescriptor index{.name = "computed", .method = "btree"};
    index.oid = 920004;
    index.columns.emplace_back();
    index.columns[0].type = {kStored};
    index.columns[0].expression = std::make_shared<const BoundTree>();
    RelationDescriptor table;
    table.oid = 920003;
    table.name = "indexed";
    table.indexes.push_back(index);
    Catalog catalog;
    catalog.add(std::make_shared<const RelationDescriptor>(std::move(table)));

    CHECK(column_storing(kStored, catalog).starts_with("computed."));
    CHECK(column_blocking_reshape(kStored, catalog).starts_with("computed."));
    CHECK(column_storing(kOther, catalog).empty());
}

}  // namespace
}  // namespace aerolith::stored_type_test
