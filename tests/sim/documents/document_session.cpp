#include "sim/documents/document_session.h"

#include "catalog/operator_classes/json_terms.h"
#include "ddl/alter_table/table_rewrite.h"
#include "executor/inverted/row_terms.h"
#include "executor/inverted/term_rows.h"
#include "executor/overflow/overflow_reader.h"
#include "executor/rows/table_writer.h"
#include "runtime/fiber.h"
#include "txn/session_slot.h"

namespace aerolith::sim {
namespace {

constexpr std::uint64_t kRows = 24, kContents = 60;
constexpr std::pair<std::string_view, std::uint64_t> kMembers[] = {{"a", 2}, {"b", 3}, {"c", 11}};

/// One in six is large, and has most of its pieces in common with the other large ones.
const std::string& document_of(std::uint64_t content) {
    static const std::vector<std::string> all = [] {
        std::vector<std::string> documents(kContents);
        for (std::uint64_t n = 0; n < kContents; ++n) {
            std::string text = fmt::format("{{\"n\": {}, \"long\": [0", n);
            for (std::uint64_t at = 0; n % 6 == 1 && at < 12; ++at)
                text += fmt::format(", \"{:>3000}\"", at == n / 6 ? n + 100 : at);
            text += ']';
            for (const auto& [key, values] : kMembers)
                text += fmt::format(", \"{}\": {}", key, n % values);
            ASSERT(parse_jsonb(text + '}', documents[n]).ok());
        }
        return documents;
    }();
    return all.at(content);
}

std::size_t pieces_of(std::uint64_t content) {
    static const std::vector<std::size_t> all = [] {
        std::vector<std::size_t> counts(kContents);
        for (std::uint64_t n = 0; n < kContents; ++n)
            if (document_of(n).size() >= kLargeDocumentBytes)
                counts[n] = split_document(JsonbView(document_of(n))).by_name.size();
            else if (document_of(n).size() >= kLargeValueBytes)
                counts[n] = 1;
        return counts;
    }();
    return all.at(content);
}

std::uint64_t content_of(std::string_view document) {
    return static_cast<std::uint64_t>(*jsonb_integer(*JsonbView(document).find("n")));
}

Error anomaly(std::string what) {
    return Error(SqlState::kInternalError, std::move(what));
}

}  // namespace

RelationPtr document_table(Oid key_type) {
    auto table = std::make_shared<RelationDescriptor>();
    table->oid = table->storage = 20000;
    table->overflow = 20001;
    table->columns = {{1, "id", {key_type}}, {2, "doc", {type_oid::kJsonb}}};
    table->columns[1].compression = static_cast<char>(Compression::kLz4);
    table->key_columns = {1};
    IndexDescriptor& index = table->indexes.emplace_back();
    index.oid = index.storage = 20002;
    index.method = "gin";
    index.options = {"gin_pending_list_limit=4"};
    index.columns = {{2, nullptr, {type_oid::kJsonb}}};
    return table;
}

DocumentSession::DocumentSession(DocumentWorld& world, SessionSlot& slot)
    : world_(world),
      slot_(slot),
      transaction_(world.transactions.begin(
          slot, {world.random.below(3) ? IsolationLevel::kReadCommitted
                                       : IsolationLevel::kRepeatableRead})),
      context_{*transaction_, {}, *this, world.temp, {world.row_ids}} {
    context_.node.pending_lists = &world.folder;
}

Status DocumentSession::check_interrupts() {
    if (world_.random.below(4) == 0) Fiber::current()->yield();
    return slot_.cancel().check();
}

Status DocumentSession::begin_statement() {
    Event never;
    const std::chrono::milliseconds pause(world_.random.below(world_.random.below(20) ? 3 : 40));
    wait(never, Deadline::after(pause), &slot_.cancel());
    context_.snapshot = TRY(transaction_->begin_statement());
    return check_interrupts();
}

Status DocumentSession::work() {
    if (world_.random.below(3) == 0) TRY(search());
    TRY(transaction_->lock_relation(world_.table->oid, RelationLockMode::kRowExclusive));
    for (auto left = 1 + world_.random.below(3); left > 0; --left) TRY(change_row());
    if (world_.random.below(3) > 0) return {};
    // As an AFTER trigger does: at the snapshot of the statement that wrote.
    context_.snapshot = transaction_->advance_command();
    TRY(read_contents());
    return search();
}

Chunk DocumentSession::row_of(std::uint64_t id, std::uint64_t content) const {
    const Value key = world_.table->columns[0].type.oid == type_oid::kText
                          ? Value::text(std::to_string(id))
                          : Value::int8(static_cast<std::int64_t>(id * id * id) - 1000);
    const Value document = Value::of<std::string_view>({type_oid::kJsonb}, document_of(content));
    return {{Vector::constant(key), Vector::constant(document)}, 1};
}

Status DocumentSession::change_row() {
    TRY(begin_statement());
    TableWriter writer(world_.table, context_);
    const Chunk row = row_of(world_.random.below(kRows), world_.random.below(kContents));
    std::string key;
    writer.format().encode_key(row, 0, 0, key);
    TRY(transaction_->lock_row(key, RowLockMode::kUpdate));
    if (transaction_->fixed_snapshot() && TRY(transaction_->changed_since(context_.snapshot, key)))
        return Error(SqlState::kSerializationFailure, "another has changed the row");
    RowBuffer bytes;
    const LatestVersion latest = TRY(transaction_->latest(key, bytes));
    if (!latest.exists()) return writer.insert(row);
    const std::string_view keys[] = {key}, rows[] = {bytes.view()};
    const std::vector<std::int16_t>& columns = writer.format().live_columns();
    Chunk old;
    TRY(writer.format().decode(keys, rows, 1, columns,
                               {row.columns[0].type(), row.columns[1].type()}, old));
    TRY(OverflowReader(writer.format(), columns, *transaction_).read_latest(old, {&latest, 1}));
    return world_.random.below(2) ? writer.erase(key, old, 0) : writer.update(key, old, row, 0);
}

Result<std::map<std::string, std::uint64_t>> DocumentSession::read_contents() {
    std::map<std::string, std::uint64_t> contents;
    TRY(scan_rows(world_.table, KeySpan::of_prefix(index_prefix(world_.table->storage)),
                  context_.snapshot, *transaction_, *this,
                  [&](const Chunk& rows, const std::string_view* keys) -> Status {
                      for (std::size_t row = 0; row < rows.size; ++row) {
                          const auto document = rows.columns[1].at(row).as<std::string_view>();
                          if (document != document_of(content_of(document)))
                              return anomaly("a document is not what was written");
                          contents.emplace(keys[row], content_of(document));
                      }
                      return {};
                  }));
    return contents;
}

Status DocumentSession::search() {
    TRY(begin_statement());
    const std::uint64_t like = world_.random.below(kContents);
    const bool needs_all = world_.random.below(2);
    const auto members = std::span(kMembers).subspan(world_.random.below(std::size(kMembers)));
    TermQuery query = needs_all ? TermQuery::all_rows() : TermQuery::no_rows();
    for (const auto& [key, values] : members) {
        TermQuery term = has_json_scalar(json_child_path_hash(kJsonRoot, key), JsonKind::kNumber,
                                         std::to_string(like % values));
        needs_all ? query.require(std::move(term)) : query.allow(std::move(term));
    }
    query.set_column(0);
    const PostingParts index = TRY(PostingParts::read(world_.table->indexes[0].storage, context_));
    std::size_t room = 1 << 20;
    const RowCursorPtr rows = TRY(open_term_rows(query, index, *world_.table, room, context_));
    RowKeys found(index_prefix(world_.table->storage));
    for (std::string position; TRY(rows->read(position, {}, found.size() + 7, found));) continue;
    const std::span<const std::string_view> named = found.keys();
    if (std::ranges::adjacent_find(named, std::greater_equal()) != named.end())
        return anomaly("the index names a row twice, or out of order");
    for (const auto& [key, content] : TRY(read_contents())) {
        const auto same = std::ranges::count_if(members, [&, n = content](auto member) {
            return n % member.second == like % member.second;
        });
        const bool matches = needs_all ? same == std::ssize(members) : same > 0;
        const bool is_named = std::ranges::binary_search(named, std::string_view(key));
        if (matches && !is_named) return anomaly("the index lacks a row");
        if (matches || !is_named) continue;
        RowBuffer bytes;
        const LatestVersion latest = TRY(transaction_->latest(key, bytes));
        if (latest.source == LatestVersion::Source::kCommitted &&
            latest.commit <= std::min(context_.snapshot.timestamp,
                                      index.exact_through.value_or(context_.snapshot.timestamp)))
            return anomaly("the index vouches for a row that does not match");
    }
    return {};
}

Status DocumentSession::count_pieces() {
    TRY(begin_statement());
    std::size_t wanted = 0, stored = 0;
    for (const auto& [key, content] : TRY(read_contents())) wanted += pieces_of(content);
    const auto pieces = TRY(transaction_->scan(
        context_.snapshot, KeySpan::of_prefix(index_prefix(world_.table->overflow))));
    KeyValueBatch batch;
    do {
        TRY(pieces->next(batch, kVectorSize));
        stored += batch.size();
    } while (!batch.empty());
    if (stored != wanted) return anomaly(fmt::format("{} pieces instead of {}", stored, wanted));
    return {};
}

}  // namespace aerolith::sim
