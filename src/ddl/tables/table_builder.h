#pragma once

#include "catalog/key_forms.h"
#include "ddl/names.h"
#include "parser/ast/create_index.h"
#include "parser/ast/create_table.h"
#include "planner/bind/stored/stored_trees.h"
#include "planner/logical/operators.h"

namespace aerolith {

inline constexpr std::size_t kMaxColumns = 1600;
Error too_many_columns();
/// Returns the error for a default or generation expression of `type` that cannot be assigned to `column`.
Error default_type_mismatch(const ColumnDescriptor& column, Oid type);
/// Resolves the COLLATE clause of a column or domain to the name that it stores. Without a clause, that is the collation
/// of `type` if it is a domain. An empty string means the collation of the built-in base type.
Result<std::string> stored_collation(const ast::ObjectName& name, Type type, CatalogView& session);
/// Resolves the COLLATE clause of an index or partition key. Returns an empty string only if `name` is empty.
Result<std::string> key_collation(const ast::ObjectName& name, Type type, CatalogView& session);

/// Returns whether a table can store its rows under the index. A row key must be unique at all times, and its encoding
/// must not depend on the ICU version or on a user-defined function.
bool can_key_rows(const IndexDescriptor& index);

/// Adds columns, constraints and indexes to a table's descriptor, for CREATE TABLE, ALTER TABLE and CREATE INDEX.
/// Reserves the names that it uses. The caller stores the descriptor.
class TableBuilder {
  public:
    TableBuilder(RelationDescriptor& table, StatementContext& context)
        : table_(table), context_(context) {}

    /// Adds a column. Its keys, checks, foreign keys and generation expression are deferred to finish_columns() and
    /// finish_references().
    Status add_column(const ast::ColumnDefinition& syntax);
    /// Adds `column` with the next column number, or merges it with the inherited column of the same name and takes
    /// that number.
    Result<ColumnDescriptor*> place_column(ColumnDescriptor column);
    Status add_constraint(const ast::Constraint& syntax, std::string_view column = {});
    /// Adds the deferred column constraints except foreign keys. Call it once all columns are added.
    Status finish_columns();
    /// Adds the deferred foreign keys of columns. Call it once all keys that they may reference are added.
    Status finish_references();
    Status set_default(ColumnDescriptor& column, const ast::Expr& expr);
    Status add_identity(ColumnDescriptor& column, const ast::Constraint& syntax);
    Result<std::string_view> sequence_name(const ast::Option& option) const;
    Status add_check(const ast::Constraint& syntax);
    Status add_key(const ast::Constraint& syntax, std::string_view column);
    Status add_exclusion(const ast::Constraint& syntax);
    Status add_foreign_key(const ast::Constraint& syntax, std::string_view column);
    /// Adds a foreign key that the table had earlier. Locks the referenced table, and repeats the checks on it.
    Status add_foreign_key(ConstraintDescriptor key);
    Status check_key_types(const ConstraintDescriptor& constraint,
                           const RelationDescriptor& referenced);
    Status set_generation(ColumnDescriptor& column, const ast::Constraint& syntax);
    Result<IndexDescriptor> make_index(const ast::CreateIndexStatement& syntax);
    Result<IndexColumn> index_expression(const ast::IndexElement& element);
    /// Returns the rules by which queries compare a column of an index or a partition key.
    Result<KeyRules> key_rules(const IndexColumn& column);
    /// Sets IndexColumn::form for each column of an index that is about to be built; see choose_key_forms().
    Status choose_forms(IndexDescriptor& index, std::span<const std::string> excluding = {});
    /// Validates an expression as the next column of the partition key.
    Result<IndexColumn> partition_expression(const ast::Expr& syntax);
    /// Returns the numbers of the columns that the index's keys, expressions and predicate read, in ascending order.
    Result<std::vector<std::int16_t>> columns_read_by(const IndexDescriptor& index);
    /// Validates, as CREATE INDEX would, the indexes that read `columns` after their types have changed. If
    /// `rewrites_rows` is true, also chooses the indexes' key encodings again. Ends with regenerate_index_names().
    Status retype_indexes(std::span<const std::int16_t> columns, bool rewrites_rows);
    /// Creates the sequence of a serial or identity column, owned by that column, and makes it the column's default.
    Result<RelationPtr> add_owned_sequence(ColumnDescriptor& column,
                                           const SequenceDescriptor& options,
                                           std::string_view given_name = {});
    /// Makes the table store its rows under the primary key, if it has one that can_key_rows().
    void place_rows();
    /// Returns the numbers of the columns that were written with DEFAULT NULL.
    const std::vector<std::int16_t>& null_defaults() const { return null_defaults_; }
    /// Returns the names used so far by the table and its indexes, constraints and sequences.
    std::vector<std::string> own_names() const;
    /// Returns own_names(), and the names of the schema's other constraints that a generated name could equal.
    std::vector<std::string> taken_constraint_names() const;

  private:
    Status add_column_constraints(ColumnDescriptor& column, ast::List<ast::Constraint> constraints);
    Result<ColumnDescriptor*> column_named(std::string_view name, int location);
    Result<IndexColumn> index_column(const ast::IndexElement& element, const IndexDescriptor& index,
                                     std::string_view method);
    const IndexDescriptor* find_same_key(const IndexDescriptor& index,
                                         const ast::Constraint& syntax) const;
    Status remove_same_key(const IndexDescriptor& index, const ast::Constraint& syntax);
    /// Checks that `part` may be a key column of the index, and stores its operator class if that is not the default.
    Status accept_column(IndexColumn& part, const IndexDescriptor& index,
                         std::string_view operator_class);
    /// Returns the exclusion operator of each column, or an empty list if the index does not belong to an exclusion
    /// constraint.
    std::vector<std::string> exclusion_operators(const IndexDescriptor& index) const;
    Status check_exclusion_operators(const IndexDescriptor& index);
    Status add_predicate(IndexDescriptor& index, const ast::Expr& where);
    Result<std::vector<std::int16_t>> key_columns(const RelationDescriptor& table,
                                                  ast::List<ast::Identifier> names);
    Result<RelationPtr> referenced_table(const ast::Constraint& syntax);
    struct PendingGeneration {
        const ast::Constraint* syntax;
        std::int16_t column;
    };
    std::vector<PendingGeneration> pending_generated_;
    /// Returns `given`, or if it is empty a name generated from the table name, `columns` and `kind`. Fails with 42710
    /// if the name is taken.
    Result<std::string> constraint_name(std::string_view given, std::string_view columns,
                                        std::string_view kind) const;
    bool is_new() const { return !context_.catalog().relation(table_.oid); }
    /// Returns the environment for binding the table's own expressions, which are analyzed but not executed.
    BindEnvironment expression_environment() const;
    /// Links a key or exclusion constraint to its index, reserves their name and adds both to the table. `words` names the
    /// constraint in PostgreSQL's DEBUG message, such as "PRIMARY KEY".
    Status add_with_index(ConstraintDescriptor constraint, IndexDescriptor index,
                          std::string_view words);

    RelationDescriptor& table_;
    StatementContext& context_;
    struct PendingConstraint {
        const ast::Constraint* syntax;
        std::string column;
    };
    std::vector<PendingConstraint> pending_;
    std::vector<RelationDescriptor> sequences_;
    std::vector<Oid> unnamed_keys_;  // indexes of keys that got a generated name
    std::vector<std::int16_t> null_defaults_;
    int own_columns_ = 0;  // number of columns added by place_column() so far
};

/// Makes an expression that was bound over numbered_row() read from chunks with those columns.
void resolve_table_slots(ExprPtr& bound, const RelationDescriptor& table);

/// Parses the value of a numeric sequence option as a bigint.
Result<std::int64_t> sequence_number(const ast::Option& option);
/// Applies the options of ALTER SEQUENCE to `sequence` and stores it.
Status change_sequence(ast::List<ast::Option> options, const RelationPtr& sequence,
                       StatementContext& context);
/// Validates the options of a sequence or identity column as PostgreSQL does, and returns the resulting descriptor.
/// `existing` is nullptr for a new sequence, whose type defaults to `type`, or else to bigint.
Result<SequenceDescriptor> sequence_options(ast::List<ast::Option> options,
                                            const SequenceDescriptor* existing, Type type,
                                            StatementContext& context);

}  // namespace aerolith
