#pragma once

#include "executor/statements/names.h"
#include "parser/ast/create_index.h"
#include "parser/ast/create_table.h"
#include "planner/logical/operators.h"

namespace aerolith {

inline constexpr std::size_t kMaxColumns = 1600;
Error too_many_columns();
/// What a column keeps of COLLATE, which it need not have.
Result<std::string> stored_collation(const ast::ObjectName& name, Type type);

/// Adds columns, constraints and indexes to a table's descriptor, for CREATE TABLE, ALTER TABLE and
/// CREATE INDEX. Claims the names it uses; writing the descriptor is left to the caller.
class TableBuilder {
  public:
    TableBuilder(RelationDescriptor& table, StatementContext& context)
        : table_(table), context_(context) {}

    /// The column with its column constraints; table constraints come out in `pending`.
    Status add_column(const ast::ColumnDefinition& syntax);
    /// Gives it a number: the next, or that of the inherited column of its name, which it replaces.
    Result<ColumnDescriptor*> place_column(ColumnDescriptor column);
    Status add_constraint(const ast::Constraint& syntax, std::string_view column = {});
    /// Constraints written with columns, once all columns are known.
    Status finish_columns();
    /// Foreign keys written with columns, once all keys are known that they may refer to.
    Status finish_references();
    Status set_default(ColumnDescriptor& column, const ast::Expr& expr);
    Status add_identity(ColumnDescriptor& column, const ast::Constraint& syntax);
    Result<std::string_view> sequence_name(const ast::Option& option) const;
    Status add_check(const ast::Constraint& syntax);
    // table_indexes.cpp
    Status add_key(const ast::Constraint& syntax, std::string_view column);
    Status add_exclusion(const ast::Constraint& syntax);
    // foreign_key.cpp
    Status add_foreign_key(const ast::Constraint& syntax, std::string_view column);
    Status check_key_types(const ConstraintDescriptor& constraint,
                           const RelationDescriptor& referenced);
    Status set_generation(ColumnDescriptor& column, const ast::Constraint& syntax);
    Result<IndexDescriptor> make_index(const ast::CreateIndexStatement& syntax);
    Result<IndexColumn> index_expression(const ast::IndexElement& element);
    /// Returns whether a key expression has the same value for every row, after functions are inlined.
    Result<bool> is_constant(const ast::Expr& syntax);
    /// By its columns, its expressions and its predicate; in ascending order.
    Result<std::vector<std::int16_t>> columns_read_by(const IndexDescriptor& index);
    /// Validates the indexes that read the columns, which have new types, as CREATE INDEX would.
    Status retype_indexes(std::span<const std::int16_t> columns, bool rewrites_rows);
    /// OID of a sequence made for serial or identity, owned by the column.
    Result<RelationPtr> add_owned_sequence(ColumnDescriptor& column,
                                           const SequenceDescriptor& options,
                                           std::string_view given_name = {});
    /// Decides where rows lie: under the primary key when there is one and the table is new.
    void place_rows();
    /// Returns the numbers of the columns that were written with DEFAULT NULL.
    const std::vector<std::int16_t>& null_defaults() const { return null_defaults_; }
    const std::vector<RelationDescriptor>& sequences() const { return sequences_; }
    /// Those that the table, its indexes, constraints and sequences have taken so far.
    std::vector<std::string> own_names() const;

  private:
    Status add_column_constraints(ColumnDescriptor& column, ast::List<ast::Constraint> constraints);
    Result<ColumnDescriptor*> column_named(std::string_view name, int location);
    Result<IndexColumn> index_column(const ast::IndexElement& element,
                                     const IndexDescriptor& index);
    const IndexDescriptor* find_same_key(const IndexDescriptor& index,
                                         const ast::Constraint& syntax) const;
    Status remove_same_key(const IndexDescriptor& index, const ast::Constraint& syntax);
    /// Checks that the index can have the column, and stores the operator class if it is not the default.
    Status accept_column(IndexColumn& part, const IndexDescriptor& index,
                         std::string_view operator_class);
    /// Returns the operator of each column, or nothing unless the index is of an exclusion constraint.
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
    /// The given name, or one made of the table's, the columns' and the kind's; 42710 when taken.
    Result<std::string> constraint_name(std::string_view given, std::string_view columns,
                                        std::string_view kind) const;
    bool is_new() const { return !context_.catalog().relation(table_.oid); }
    /// Returns the environment for the table's own expressions, which are only described.
    BindEnvironment expression_environment() const;
    /// DEBUG messages, as clients ask for them to see what a statement makes beside the table.
    void tell_of_index(std::string_view constraint, std::string_view index);
    void tell_of_sequence(std::string_view sequence, std::string_view column);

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
    int own_columns_ = 0;  // placed so far
};

/// Row `row` columns as expressions over a table see them, without a plan: ids 1, 2, ...
std::vector<ScanColumn> table_columns(const RelationDescriptor& table);

/// Sequence options of CREATE SEQUENCE and identity columns, checked as PostgreSQL does.
Result<std::int64_t> sequence_number(const ast::Option& option);
/// What ALTER SEQUENCE says, to a sequence.
Status change_sequence(ast::List<ast::Option> options, const RelationPtr& sequence,
                       StatementContext& context);
Result<SequenceDescriptor> sequence_options(ast::List<ast::Option> options,
                                            const SequenceDescriptor* existing, Type type,
                                            StatementContext& context);

}  // namespace aerolith
