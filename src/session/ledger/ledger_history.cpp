#include "session/ledger/ledger_history.h"

namespace aerolith {
namespace {

/// Pairs the entries that begin and end row versions. An entry has no row identity, which a table rewrite would change,
/// so a version ends at the next unpaired removal of a row with the same values.
class LedgerHistory {
  public:
    LedgerHistory(const std::vector<RelationPtr>& family, Backend& session)
        : root_(family[0]), session_(session) {
        for (const RelationPtr& table : family) {
            ids_.insert(ledger_table_id(*table));
            members_[ledger_table_id(*table)].table = table;
        }
    }

    Status read(std::int64_t first, std::int64_t last, LedgerResult& result) {
        LedgerStore ledger = statement_ledger(session_);
        TRY(ledger.scan(ids_, std::bind_front(&LedgerHistory::note_end, this)));
        return ledger.scan(ids_, [&](const LedgerEntry& entry) -> Status {
            if (!begins_version(entry.kind) || entry.is_erased || entry.time() > last) return {};
            const std::optional<std::int64_t> end = TRY(take_end(entry));
            if (end && *end <= first) return {};
            std::vector<Value> row = TRY(values_of(entry));
            append_entry_columns(entry, row);
            row.push_back(
                Value::of<std::int64_t>({type_oid::kTimestamptz}, end.value_or(INT64_MAX)));
            return result.add(row, entry.fields.size());
        });
    }

  private:
    struct Member {
        RelationPtr table;
        std::map<std::pair<Digest, std::uint64_t>, std::int64_t>
            removals;                                  // times, by values and position
        std::map<std::uint64_t, std::int64_t> resets;  // times, by position
    };

    /// Ignores dropped columns, which only the earlier entry of a pair may have.
    static Result<Digest> hash_values(const LedgerEntry& entry, const RelationDescriptor& table) {
        std::string live;
        for (const auto& [number, text] : TRY(split_ledger_fields(entry.fields)))
            if (number > 0 && number < table.next_column && !table.column(number).dropped)
                append_ledger_field(number, text, live);
        return digest_of(live);
    }

    Status note_end(const LedgerEntry& entry) {
        Member& member = members_.at(entry.table);
        if (entry.kind == LedgerKind::kReset) member.resets[entry.position] = entry.time();
        if (!ends_version(entry.kind) || entry.is_erased) return {};
        const Digest values = TRY(hash_values(entry, *member.table));
        member.removals[{values, entry.position}] = entry.time();
        return session_.eval().check_interrupts();
    }

    /// Returns the time at which the version ended, or nullopt if it is current.
    Result<std::optional<std::int64_t>> take_end(const LedgerEntry& entry) {
        Member& member = members_.at(entry.table);
        const auto reset = member.resets.upper_bound(entry.position);
        std::optional<std::int64_t> end;
        if (reset != member.resets.end()) end = reset->second;
        if (member.removals.empty()) return end;
        const Digest values = TRY(hash_values(entry, *member.table));
        const auto removal = member.removals.upper_bound({values, entry.position});
        if (removal != member.removals.end() && removal->first.first == values &&
            (!end || removal->first.second < reset->first)) {
            end = removal->second;
            member.removals.erase(removal);
        }
        return end;
    }

    Result<std::vector<Value>> values_of(const LedgerEntry& entry) {
        const RelationPtr& table = members_.at(entry.table).table;
        const std::vector<LedgerField> fields = TRY(split_ledger_fields(entry.fields));
        std::vector<Value> row;
        for (const ColumnDescriptor& column : root_->columns) {
            if (column.dropped) continue;
            const std::int16_t number =
                table == root_ ? column.number : table->find_column(column.name)->number;
            const auto field = std::ranges::find(fields, number, &LedgerField::number);
            row.push_back(field == fields.end() ? Value::null({column.type.oid})
                                                : TRY(parse(field->text, column)));
        }
        row.push_back(Value::of({type_oid::kOid}, static_cast<std::int32_t>(table->oid)));
        return row;
    }

    /// An error would make the whole history unreadable after a type change, and could show a value that a policy hides.
    Result<Value> parse(std::string_view text, const ColumnDescriptor& column) {
        Result<Value> value = parse_ledger_value(text, {column.type.oid}, ledger_format());
        if (value.ok()) return value;
        TRY(session_.cancel_token().check());
        StatementContext& context = session_;
        if (unreadable_.insert(column.number).second)
            context.notice(Severity::kWarning,
                           fmt::format("earlier values of column \"{}\" are not valid for its "
                                       "current type and are shown as NULL",
                                       column.name));
        return Value::null({column.type.oid});
    }

    const RelationPtr root_;
    Backend& session_;
    std::set<LedgerTableId> ids_;
    std::map<LedgerTableId, Member> members_;
    std::set<std::int16_t> unreadable_;
};

}  // namespace

Status read_ledger_versions(std::span<const Value> arguments, Backend& session,
                            LedgerResult& result) {
    const auto oid = static_cast<Oid>(arguments[0].as<std::int32_t>());
    const auto first = arguments[3].as<std::int64_t>();
    const auto last = arguments[2].as<bool>() ? first : arguments[4].as<std::int64_t>();
    const std::vector<RelationPtr> family =
        TRY(ledger_family(oid, arguments[1].as<bool>(), session.catalog()));
    return first > last ? Status() : LedgerHistory(family, session).read(first, last, result);
}

}  // namespace aerolith
