#include <unordered_set>
#include "api/collections/arguments.h"
#include "api/collections/collection.h"

namespace aerolith::api::collections {

namespace {

/// Splits a stream into lines, and inserts them in batches. COPY would not work under row security.
class Importer {
  public:
    Importer(SqlSession& session, Sql insert_into, bool replace)
        : session_(session), insert_into_(std::move(insert_into)), replace_(replace) {}

    Status read(const ByteSource& source) {
        for (;;) {
            const std::optional<std::string_view> chunk = TRY(source());
            if (!chunk) break;
            TRY(add_chunk(*chunk));
        }
        TRY(end_line());
        return flush();
    }

    std::int64_t imported() const { return imported_; }

  private:
    static constexpr std::size_t kBatchBytes = 1 << 20, kMaxLineBytes = 64 << 20;

    Status add_chunk(std::string_view chunk) {
        for (;;) {
            const std::size_t end = chunk.find('\n');
            line_ += chunk.substr(0, end);
            if (line_.size() > kMaxLineBytes)
                return error(SqlState::kProgramLimitExceeded, "line {} is longer than {} MB",
                             lines_ + 1, kMaxLineBytes >> 20);
            if (end == chunk.npos) return {};
            TRY(end_line());
            chunk.remove_prefix(end + 1);
        }
    }

    Status end_line() {
        if (line_.find_first_not_of(" \t\r") != line_.npos) TRY(add_document());
        line_.clear();
        ++lines_;
        return batch_.size() < kBatchBytes ? Status() : flush();
    }

    Status add_document() {
        Result<std::string> id = embedded_id(line_);
        if (!id.ok()) return located(id.take_error(), fmt::format("line {}", lines_ + 1));
        if (replace_ && !id->empty()) {
            // One INSERT cannot update the same row twice.
            if (batch_ids_.contains(*id)) TRY(flush());
            batch_ids_.insert(*id);
        }
        batch_ += batch_.empty() ? "[[" : ",[";
        batch_ += line_;
        if (!id->empty()) append_json_string(*id, batch_ += ',');
        batch_ += ']';
        return {};
    }

    Status flush() {
        if (batch_.empty()) return {};
        TRY(check_json_expansion(batch_));
        Sql sql = insert_into_;
        sql.add(
            " (id, doc) SELECT coalesce(line ->> 1, uuidv7()::text), (line -> 0) - '_id' FROM "
            "jsonb_array_elements(");
        sql.parameter(batch_ += ']').add("::jsonb) AS line");
        if (replace_) sql.add(" ON CONFLICT (id) DO UPDATE SET doc = excluded.doc");
        Result<std::uint64_t> count = session_.execute(sql);
        if (!count.ok())
            return located(count.take_error(),
                           fmt::format("at or after line {}", flushed_lines_ + 1));
        imported_ += static_cast<std::int64_t>(*count);
        flushed_lines_ = lines_;
        batch_.clear();
        batch_ids_.clear();
        return {};
    }

    SqlSession& session_;
    const Sql insert_into_;
    const bool replace_;
    std::string line_;
    std::string batch_;  // an unclosed JSON array of [document] or [document, id]
    std::unordered_set<std::string> batch_ids_;
    std::int64_t lines_ = 0, flushed_lines_ = 0, imported_ = 0;
};

}  // namespace

Result<std::int64_t> import_documents(SqlSession& session, const CollectionName& name,
                                      const ByteSource& source, bool replace) {
    Importer importer(session, TRY(on_collection("INSERT INTO ", session, name)), replace);
    TRY(session.transaction([&] { return importer.read(source); }));
    return importer.imported();
}

}  // namespace aerolith::api::collections
