#pragma once

#include "catalog/publications.h"
#include "executor/expression/evaluator.h"
#include "features/logical_decoding/output/output_plugin.h"
#include "features/logical_decoding/output/output_table.h"

namespace aerolith {

/// How a set of publications publishes the changes of one table: under which name, and which rows and columns
/// (PostgreSQL manual, "Row Filters" and "Column Lists"). `columns` are the published ones, in the order of target().
class PublishedTable : public OutputTable {
  public:
    /// Looks the publications up in the session's catalog. Fails with 42704 if one does not exist, and with 0A000 if
    /// their column lists differ.
    static Result<PublishedTable> resolve(const RelationPtr& table,
                                          const std::vector<std::string>& publications,
                                          const OutputContext& context);

    /// Returns the table under whose name changes are sent: the table itself, or a partitioned ancestor.
    const RelationDescriptor& target() const { return *target_; }
    /// Returns pg_class.relreplident of the table whose replica identity applies.
    char identity_kind() const { return identity_kind_ ? identity_kind_ : 'd'; }
    bool publishes_truncate() const {
        return (events_ & TriggerDescriptor::kTruncate) && target_ == table_;
    }
    /// Returns the operation as which a row change is sent, or nullopt if it is not sent. An update that enters or
    /// leaves the row filter becomes an insert or a delete.
    Result<std::optional<StreamChange::Kind>> classify(const StreamChange& change);

    bool is_described = false;  ///< the consumer has received the table's definition

  private:
    struct Filter {
        std::uint8_t events;
        ExprPtr condition;
        EvaluatorPtr evaluator;
    };
    using Publications = std::vector<const PublicationDescriptor*>;

    explicit PublishedTable(const RelationPtr& table)
        : OutputTable(*table),
          table_(table),
          target_(table),
          identity_kind_(published_identity(*table)) {}
    /// Sets `target_` and `events_`, and returns the publications that publish under that name.
    Result<Publications> choose_target(const std::vector<std::string>& names,
                                       const Catalog& catalog);
    Status choose_columns(const Publications& publications, const Catalog& catalog);
    Status add_filter(const PublicationDescriptor& publication, const OutputContext& context);
    Result<bool> passes(const ChangeRow& row, std::uint8_t event);

    RelationPtr table_, target_;
    char identity_kind_;
    std::uint8_t events_ = 0, unfiltered_events_ = 0;  // masks of TriggerDescriptor's events
    std::vector<Filter> filters_;
    std::vector<std::size_t>
        filter_positions_;  // the ChangeRow position of each column of `filter_row_`
    Chunk filter_row_;
};

}  // namespace aerolith
