#pragma once

#include "features/logical_decoding/output/output_plugin.h"
#include "features/logical_decoding/output/output_table.h"
#include "features/logical_decoding/output/wal2json_options.h"

namespace aerolith {

/// The common part of the two formats of wal2json: selects changes, and converts names and values to JSON.
class Wal2Json : public OutputPlugin {
  public:
    Wal2Json(Wal2JsonOptions options, const OutputContext& context);

    bool accepts(const ChangeOrigin& origin) const final;
    void invalidate() final { tables_.clear(); }
    Status change(const StreamTransaction& transaction, const StreamChange& change) final;

  protected:
    /// A column, with its properties as JSON values.
    struct Column : PluginColumn {
        std::string name = {}, type_name = {}, type_oid = {}, number = {}, optional = {},
                    default_value = {};
        Oid value_type = kInvalidOid;  ///< decides the JSON type of the values
    };
    struct Table : OutputTable {
        using OutputTable::OutputTable;
        bool is_selected = false;
        std::string schema, name;  ///< as JSON strings
        std::vector<Column> all, identity, primary_key;
    };

    /// Formats a row change, or the truncation of one table.
    virtual Status table_change(const StreamTransaction& transaction, const Table& table,
                                const StreamChange& change) = 0;
    /// Formats a message. `prefix` and `content` are JSON strings.
    virtual Status message(const StreamTransaction& transaction, std::string_view prefix,
                           std::string_view content) = 0;

    static std::string json_string(std::string_view text);
    void append_value(const Column& column, const ChangeRow& row);

    const Wal2JsonOptions options_;

  private:
    Result<Table> describe(const RelationDescriptor& relation) const;
    Result<Column> describe(const PluginColumn& source, const RelationDescriptor& relation) const;
    Status change_of(const StreamTransaction& transaction, const RelationPtr& relation,
                     const StreamChange& change);

    const FormatSettings& format_;
    OutputTableCache<Table> tables_;
    std::string text_;
};

/// Returns the plugin that writes one JSON object per transaction.
std::unique_ptr<OutputPlugin> make_wal2json_format1(Wal2JsonOptions options,
                                                    const OutputContext& context);
/// Returns the plugin that writes one JSON object per change.
std::unique_ptr<OutputPlugin> make_wal2json_format2(Wal2JsonOptions options,
                                                    const OutputContext& context);

}  // namespace aerolith
