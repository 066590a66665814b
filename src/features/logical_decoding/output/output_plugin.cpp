#include "features/logical_decoding/output/output_plugin.h"

#include "ddl/statement_context.h"
#include "types/datetime/epoch.h"
#include "types/text/database_encoding.h"
#include "types/type_info.h"

namespace aerolith {

std::int64_t OutputPlugin::commit_time(const StreamTransaction& transaction) {
    const std::int64_t original = transaction.origin.commit_micros;
    return (original != 0 ? original : transaction.commit.wall_micros()) - kUnixMicrosAt2000;
}

std::string OutputPlugin::commit_time_text(const StreamTransaction& transaction) const {
    FormatSettings format = context_.session.format();
    format.date_style = FormatSettings().date_style;
    return printed_text(type_oid::kTimestamptz, Datum::of(commit_time(transaction)), format);
}

Status OutputPlugin::emit(const OutputMessage& message) {
    // The limit of a value, and of a protocol message in PostgreSQL's clients.
    constexpr std::size_t kMaxMessageBytes = (1u << 30) - 64;
    if (message.data.size() > kMaxMessageBytes)
        return error(SqlState::kProgramLimitExceeded,
                     "logical decoding message at {} is larger than 1 GB",
                     lsn_text(message.position));
    OutputMessage encoded = message;
    std::string buffer;
    if (!is_binary()) encoded.data = database_bytes(message.data, buffer);
    TRY(context_.sink.write(encoded));
    out_.clear();
    return {};
}

Result<OutputPluginFactory*> find_output_plugin(std::string_view name) {
    if (name == "pgoutput") return &make_pgoutput;
    if (name == "test_decoding") return &make_test_decoding;
    if (name == "wal2json") return &make_wal2json;
    return error(SqlState::kUndefinedFile,
                 "could not access file \"{}\": No such file or directory", name)
        .hint("The available output plugins are pgoutput, test_decoding and wal2json.");
}

}  // namespace aerolith
