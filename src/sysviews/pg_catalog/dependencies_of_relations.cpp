#include "catalog/foreign_key_triggers.h"
#include "catalog/key_equality.h"
#include "catalog/view_rule.h"
#include "sysviews/pg_catalog/dependency_rows.h"
#include "sysviews/pg_catalog/pg_opclass.h"

namespace aerolith {
namespace {

class RelationDependencies {
  public:
    RelationDependencies(DependencyRows& rows, const RelationPtr& table)
        : rows_(rows), table_(table), whole_{kClassOfRelations, table->oid} {}

    Status add_all() {
        TRY(add_whole());
        for (const ColumnDescriptor& column : table_->columns)
            if (!column.dropped) TRY(add(column));
        TRY(add_parts(kClassOfConstraints, table_->constraints));
        TRY(add_parts(kClassOfRelations, table_->indexes));
        TRY(add_parts(kClassOfTriggers, table_->triggers));
        if (table_->partition_key) TRY(add(*table_->partition_key));
        TRY(rows_.on_trees(whole_, {table_->expiry}));
        if (table_->has_query()) TRY(add_rule(rule_of_view(table_->oid), 'i', {table_->query}));
        for (const RuleDescriptor& rule : table_->rules) {
            std::vector<StoredTree> trees = rule.actions;
            trees.push_back(rule.condition);
            TRY(add_rule(rule.oid, 'a', trees));
        }
        for (const PolicyDescriptor& policy : table_->policies) {
            const End self{kClassOfPolicies, policy.oid};
            TRY(rows_.add(self, whole_, 'a'));
            TRY(rows_.on_trees(self, {policy.visible, policy.writable}, table_->oid));
        }
        return {};
    }

  private:
    using End = DependencyRows::End;
    using Numbers = std::set<std::int16_t>;

    Status on_columns(End dependent, const auto& numbers, char kind) {
        for (std::int16_t number : numbers)
            TRY(rows_.add(dependent, {kClassOfRelations, table_->oid, number}, kind));
        return {};
    }

    /// Adds auto dependencies on `columns`, or on the table if there are none.
    Status belongs_to(End dependent, const Numbers& columns) {
        return columns.empty() ? rows_.add(dependent, whole_, 'a')
                               : on_columns(dependent, columns, 'a');
    }

    static Numbers plain_columns(const IndexDescriptor& index) {
        Numbers numbers(index.included.begin(), index.included.end());
        for (const IndexColumn& column : index.columns)
            if (column.number != 0) numbers.insert(column.number);
        return numbers;
    }

    Status add_whole() {
        TRY(rows_.add(whole_, {kClassOfSchemas, table_->schema}));
        if (const auto& sequence = table_->sequence; sequence && sequence->owner_table)
            TRY(rows_.add(whole_,
                          {kClassOfRelations, sequence->owner_table, sequence->owner_column},
                          sequence->is_identity ? 'i' : 'a'));
        // Makes pg_dump create functions that use the row type after the table.
        if (const End type{kClassOfTypes, table_->row_type}; type.object) {
            TRY(rows_.add(type, whole_, 'i'));
            TRY(rows_.add({kClassOfTypes, table_->row_array}, type, 'i'));
        }
        for (Oid parent : table_->parents)
            TRY(rows_.add(whole_, {kClassOfRelations, parent},
                          table_->partition_bound ? 'a' : 'n'));
        TRY(rows_.on_type(whole_, table_->of_type));
        if (table_->access_method)
            TRY(rows_.add(whole_, {AccessMethodDescriptor::kCatalog, table_->access_method}));
        if (table_->server)
            TRY(rows_.add(whole_, {ForeignServerDescriptor::kCatalog, table_->server}));
        // Makes pg_dump create the other table first.
        if (const Oid other = table_->sharding.colocated_with; rows_.catalog.relation(other))
            TRY(rows_.add(whole_, {kClassOfRelations, other}));
        return {};
    }

    Status add(const ColumnDescriptor& column) {
        const End self{kClassOfRelations, table_->oid, column.number};
        TRY(rows_.on_type(self, column.type.oid));
        TRY(rows_.on_collation(self, column.collation));
        if (!column.default_value || column.identity) return {};
        const End value{kClassOfDefaults, column.default_oid};
        TRY(rows_.add(value, self, column.generated ? 'i' : 'a'));
        return rows_.on_trees(value, {column.default_value}, table_->oid);
    }

    /// A partition's constraints, indexes and triggers may derive from those of its parent table.
    template <class Part>
    Status add_parts(Oid class_oid, const std::vector<Part>& parts) {
        for (const Part& part : parts) {
            const End self{class_oid, part.oid};
            TRY(add(self, part));
            if (part.parent == kInvalidOid) continue;
            TRY(rows_.add(self, {class_oid, part.parent}, 'P'));
            TRY(rows_.add(self, whole_, 'S'));
        }
        return {};
    }

    Status add(End self, const ConstraintDescriptor& constraint) {
        const IndexDescriptor* index = table_->find_index(constraint.index);
        if (index && constraint.kind != 'f') return belongs_to(self, plain_columns(*index));
        TRY(belongs_to(self, Numbers(constraint.columns.begin(), constraint.columns.end())));
        if (constraint.kind == 'f') return add_references(self, constraint);
        if (constraint.kind == 'n') return {};
        TRY(on_columns(self, constraint.columns, 'n'));
        return rows_.on_trees(self, {constraint.check});
    }

    /// A foreign key depends on the referenced columns and on their unique index, so that pg_dump creates the index
    /// first.
    Status add_references(End self, const ConstraintDescriptor& key) {
        const RelationPtr referenced = rows_.catalog.relation(key.referenced_table);
        if (!referenced) return {};
        for (std::int16_t number : key.referenced_columns)
            TRY(rows_.add(self, {kClassOfRelations, referenced->oid, number}));
        for (const auto& [table, trigger] : foreign_key_triggers(table_, key, rows_.catalog))
            TRY(rows_.add({kClassOfTriggers, trigger.oid}, self, 'i'));
        const Oid index = supporting_index(key, *referenced);
        return index == kInvalidOid ? Status() : rows_.add(self, {kClassOfRelations, index});
    }

    /// Adds the dependencies of an index key or partition key. Returns the columns that its expressions read.
    Result<Numbers> add_key(End self, const std::vector<IndexColumn>& key,
                            std::string_view method) {
        Numbers read;
        std::set<std::string_view> collations;
        std::set<Oid> classes;
        for (const IndexColumn& column : key) {
            collations.insert(column.collation.empty() && column.number > 0
                                  ? table_->column(column.number).collation
                                  : column.collation);
            classes.insert(listed_class(column, method));
            std::ranges::copy(own_columns(column.expression), std::inserter(read, read.end()));
            TRY(rows_.on_trees(self, {column.expression}));
        }
        for (std::string_view name : collations) TRY(rows_.on_collation(self, name));
        for (Oid oid : classes)
            if (oid >= kFirstUserOid || is_of_extension(oid))
                TRY(rows_.add(self, {kClassOfOperatorClasses, oid}));
        return read;
    }

    Status add(End self, const IndexDescriptor& index) {
        TRY(index.constraint ? rows_.add(self, {kClassOfConstraints, index.constraint}, 'i')
                             : belongs_to(self, plain_columns(index)));
        const Numbers read = TRY(add_key(self, index.columns, index.method));
        TRY(on_columns(self, read, 'a'));
        TRY(on_columns(self, own_columns(index.predicate), 'a'));
        return rows_.on_trees(self, {index.predicate});
    }

    /// Partition key columns cannot be dropped without dropping the table.
    Status add(const PartitionKey& key) {
        Numbers numbers = TRY(add_key(whole_, key.columns, key.strategy == 'h' ? "hash" : "btree"));
        for (const IndexColumn& column : key.columns)
            if (column.number != 0) numbers.insert(column.number);
        for (std::int16_t number : numbers)
            TRY(rows_.add({kClassOfRelations, table_->oid, number}, whole_, 'i'));
        return {};
    }

    Status add(End self, const TriggerDescriptor& trigger) {
        if (trigger.function >= kFirstUserOid)
            TRY(rows_.add(self, {kClassOfProcedures, trigger.function}));
        TRY(rows_.add(self, whole_, 'a'));
        TRY(on_columns(self, trigger.columns, 'n'));
        if (rows_.catalog.relation(trigger.referenced_table))
            TRY(rows_.add(self, {kClassOfRelations, trigger.referenced_table}, 'a'));
        if (const End constraint{kClassOfConstraints, trigger.constraint}; constraint.object) {
            TRY(rows_.add(constraint, whole_, 'a'));
            TRY(rows_.add(constraint, self, 'i'));
        }
        return trigger.parent ? Status() : rows_.on_trees(self, {trigger.when}, table_->oid);
    }

    Status add_rule(Oid rule, char kind, const std::vector<StoredTree>& trees) {
        TRY(rows_.add({kClassOfRules, rule}, whole_, kind));
        return rows_.on_trees({kClassOfRules, rule}, trees, table_->oid);
    }

    DependencyRows& rows_;
    const RelationPtr& table_;
    const End whole_;
};

}  // namespace

Status add_dependencies(DependencyRows& rows, const RelationPtr& relation) {
    return RelationDependencies(rows, relation).add_all();
}

}  // namespace aerolith
