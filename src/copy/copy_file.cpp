#include "copy/copy_file.h"

#include "backup/object_store.h"
#include "catalog/authority.h"
#include "copy/server_file.h"
#include "ddl/sharding/operator_statement.h"
#include "ddl/statement_context.h"

namespace aerolith {
namespace {

Status check_role(bool for_reading, CatalogView& session) {
    if (AccessChecker(session.catalog(), session.database())
            .acts_as(session.current_role(),
                     for_reading ? kReadServerFilesRole : kWriteServerFilesRole))
        return {};
    const std::string_view action = for_reading ? "COPY from a file" : "COPY to a file";
    return error(SqlState::kInsufficientPrivilege, "permission denied to {}", action)
        .detail(
            only_for_role(for_reading ? "pg_read_server_files" : "pg_write_server_files", action))
        .hint(
            "Anyone can COPY to stdout or from stdin. psql's \\copy command also works for "
            "anyone.");
}

/// Wraps an operating system error in PostgreSQL's message.
Error open_error(const Error& cause, std::string_view path, bool for_reading) {
    return error(cause.state(), "could not open file \"{}\" for {}: {}", path,
                 for_reading ? "reading" : "writing", system_reason(cause))
        .hint(fmt::format(
            "COPY {} instructs the PostgreSQL server process to {} a file. You may want a "
            "client-side facility such as psql's \\copy.",
            for_reading ? "FROM" : "TO", for_reading ? "read" : "write"));
}

}  // namespace

Result<std::unique_ptr<CopyFile>> CopyFile::open(std::string_view path, bool for_reading,
                                                 StatementContext& session) {
    TRY(check_role(for_reading, session));
    TRY(check_host_command("COPY", session));
    if (!path.starts_with("s3://")) return open_unchecked(path, for_reading);
    std::unique_ptr<File> file = TRY(open_s3_file(path, for_reading, session.cancel_token()));
    std::unique_ptr<CopyFile> object(new CopyFile(std::move(file)));
    object->is_object_ = true;
    return object;
}

Result<std::unique_ptr<CopyFile>> CopyFile::open_unchecked(std::string_view path,
                                                           bool for_reading) {
    if (!for_reading && !path.starts_with('/'))
        return Error(SqlState::kInvalidName, "relative path not allowed for COPY to file");
    Result<std::unique_ptr<File>> file = open_server_file(path, for_reading);
    if (!file.ok()) return open_error(file.error(), path, for_reading);
    if (system_disk().list(std::string(path)).ok())
        return error(SqlState::kWrongObjectType, "\"{}\" is a directory", path);
    return std::unique_ptr<CopyFile>(new CopyFile(std::move(*file)));
}

Result<std::optional<std::string_view>> CopyFile::read_copy_data() {
    buffer_.resize(kPiece);
    std::size_t size = TRY(file_->pread(buffer_.data(), kPiece, offset_));
    offset_ += size;
    if (size == 0) return std::optional<std::string_view>();
    return std::optional(std::string_view(buffer_.data(), size));
}

Status CopyFile::send_copy_data(std::string_view data) {
    buffer_ += data;
    return buffer_.size() < kPiece ? Status() : flush();
}

Status CopyFile::end_copy_out() {
    TRY(flush());
    return is_object_ ? file_->sync_data() : Status();
}

Status CopyFile::flush() {
    TRY(file_->pwrite(buffer_, offset_));
    offset_ += buffer_.size();
    buffer_.clear();
    return {};
}

}  // namespace aerolith
