#include "planner/bind/masks/row_inputs.h"

#include "planner/bind/change/target.h"
#include "planner/bind/context/bind_context.h"
#include "planner/bind/stored/stored_trees.h"

namespace aerolith {

RowInputs::Columns RowInputs::of(const Columns& columns) const {
    Columns all;
    for (const std::int16_t number : columns) {
        if (number <= 0) continue;
        all.push_back(number);
        if (const ColumnDescriptor& column = table_.column(number); column.generated)
            std::ranges::copy(of(own_columns(column.default_value)), std::back_inserter(all));
    }
    return all;
}

RowInputs::Columns RowInputs::of(const BoundTree& tree) const {
    BindEnvironment environment = environment_;
    environment.purpose = BindPurpose::kDescribe;
    environment.literals = nullptr;
    environment.partitions = nullptr;
    ParameterTypes parameters({}, false);
    BindContext context(environment, parameters);
    const std::vector<ScanColumn> row = row_columns(context, table_);
    const Result<ExprPtr> bound = bind_stored(context, tree, &table_, row);
    std::set<ColumnId> read;
    if (bound.ok()) collect_columns(**bound, read);
    Columns columns;
    for (const ScanColumn& column : row)
        if (!bound.ok() || read.contains(column.id)) columns.push_back(column.number);
    return of(columns);
}

RowInputs::Columns RowInputs::of(const std::vector<IndexColumn>& key) const {
    Columns all;
    for (const IndexColumn& part : key)
        std::ranges::copy(part.number != 0 ? of(Columns{part.number}) : of(part.expression),
                          std::back_inserter(all));
    return all;
}

RowInputs::Columns RowInputs::of(const IndexDescriptor& index) const {
    Columns all = of(index.columns);
    std::ranges::copy(of(index.predicate), std::back_inserter(all));
    return all;
}

Status check_masked_placement(const RelationDescriptor& table, const MaskedColumns& masks,
                              const BindEnvironment& environment) {
    if (masks.empty()) return {};
    const RowInputs inputs(table, environment);
    const auto check = [&](const RowInputs::Columns& key, std::string_view kind,
                           const char* hint) -> Status {
        const std::int16_t masked = first_masked(key, masks);
        if (masked == 0) return {};
        return error(SqlState::kInvalidObjectDefinition,
                     "column \"{}\" of table \"{}\" cannot be both masked and in the {}",
                     table.column(masked).name, table.name, kind)
            .detail("The placement of the rows would reveal its values.")
            .hint(hint);
    };
    constexpr char kKeyHint[] = "Use a surrogate primary key, and make the column UNIQUE.";
    TRY(check(table.key_columns, "primary key", kKeyHint));
    for (const IndexDescriptor& index : table.indexes) {
        if (index.primary) TRY(check(inputs.of(index), "primary key", kKeyHint));
        if (index.clustered)
            TRY(check(inputs.of(index), "clustering index", "Run CLUSTER with another index."));
    }
    if (!table.partition_key) return {};
    return check(inputs.of(table.partition_key->columns), "partition key",
                 "Partition the table by another column.");
}

}  // namespace aerolith
