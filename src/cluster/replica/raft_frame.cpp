#include "cluster/replica/raft_frame.h"

#include "common/bytes.h"

namespace aerolith {

namespace {

constexpr std::uint8_t kVersion = 4;
constexpr std::uint32_t kMaxFrameMessages = 1 << 16, kMaxFrameEvidence = 1024;

Result<std::uint32_t> read_item_count(ByteReader& reader, std::uint32_t limit) {
    const auto count = TRY(reader.get<std::uint32_t>());
    if (count <= limit) return count;
    return Error(SqlState::kProtocolViolation, "received a Raft frame with too many items");
}

void put_term_report(ByteWriter& writer, const TermReport& report) {
    writer.put(report.term).put(report.leader).put(report.wanted);
    writer.put(static_cast<std::uint8_t>(report.lists_receiver));
    writer.put(static_cast<std::uint8_t>(report.wants_reply));
    writer.put(static_cast<std::uint32_t>(report.complaints.size()));
    for (const SignedAttestation& complaint : report.complaints)
        encode_attestation(writer.bytes(), complaint);
}

Result<TermReport> read_term_report(ByteReader& reader) {
    TermReport report;
    report.term = TRY(reader.get<RaftTerm>());
    report.leader = TRY(reader.get<RaftNode>());
    report.wanted = TRY(reader.get<RaftTerm>());
    report.lists_receiver = TRY(reader.get<std::uint8_t>()) != 0;
    report.wants_reply = TRY(reader.get<std::uint8_t>()) != 0;
    const auto count = TRY(reader.get<std::uint32_t>());
    for (std::uint32_t i = 0; i < count; ++i)
        report.complaints.push_back(TRY(decode_attestation(reader)));
    return report;
}

}  // namespace

std::string encode_frame(const RaftFrame& frame) {
    ByteWriter writer;
    writer.put(kVersion).put(frame.sent_at).put(frame.echo_term).put(frame.echo);
    writer.put(static_cast<std::uint8_t>(frame.released));
    writer.put(static_cast<std::uint32_t>(frame.messages.size()));
    for (const RaftMessage& message : frame.messages)
        writer.put(std::string_view(encode_message(message)));
    writer.put(frame.certified).put(static_cast<std::uint32_t>(frame.statements.size()));
    for (const SignedAttestation& statement : frame.statements)
        encode_attestation(writer.bytes(), statement);
    writer.put(static_cast<std::uint32_t>(frame.evidence.size()));
    for (const std::string& evidence : frame.evidence) writer.put(std::string_view(evidence));
    writer.put(std::string_view(frame.backing));
    if (frame.report) put_term_report(writer, *frame.report);
    return writer.take();
}

Result<RaftFrame> decode_frame(std::string_view bytes) {
    ByteReader reader(bytes);
    RaftFrame frame;
    if (TRY(reader.get<std::uint8_t>()) != kVersion)
        return Error(SqlState::kProtocolViolation,
                     "received a Raft frame with an unknown format version");
    frame.sent_at = TRY(reader.get<std::int64_t>());
    frame.echo_term = TRY(reader.get<std::uint64_t>());
    frame.echo = TRY(reader.get<std::int64_t>());
    frame.released = TRY(reader.get<std::uint8_t>()) != 0;
    const std::uint32_t count = TRY(read_item_count(reader, kMaxFrameMessages));
    for (std::uint32_t i = 0; i < count; ++i)
        frame.messages.push_back(TRY(decode_message(TRY(reader.get_string()))));
    frame.certified = TRY(reader.get<RaftIndex>());
    const auto statements = TRY(reader.get<std::uint32_t>());
    for (std::uint32_t i = 0; i < statements; ++i)
        frame.statements.push_back(TRY(decode_attestation(reader)));
    const std::uint32_t accusations = TRY(read_item_count(reader, kMaxFrameEvidence));
    for (std::uint32_t i = 0; i < accusations; ++i)
        frame.evidence.emplace_back(TRY(reader.get_string()));
    frame.backing = TRY(reader.get_string());
    if (!reader.at_end()) frame.report = TRY(read_term_report(reader));
    return frame;
}

std::vector<RaftMessage> split_by_bytes(RaftMessage message, std::size_t bytes) {
    std::vector<RaftMessage> parts;
    auto* whole = std::get_if<AppendEntries>(&message.body);
    if (!whole || whole->entries.size() < 2) {
        parts.push_back(std::move(message));
        return parts;
    }
    AppendEntries part{whole->prev_index, whole->prev_term, 0, {}};
    std::size_t gathered = 0;
    auto finish_part = [&] {
        const RaftIndex last = part.prev_index + part.entries.size();
        const RaftTerm last_term = part.entries.back().term;
        part.commit = std::min(whole->commit, last);
        parts.push_back({message.group, message.from, message.to, message.term, std::move(part)});
        part = {last, last_term, 0, {}};
        gathered = 0;
    };
    for (RaftEntry& entry : whole->entries) {
        if (!part.entries.empty() && gathered + entry.data->size() > bytes) finish_part();
        gathered += entry.data->size();
        part.entries.push_back(std::move(entry));
    }
    finish_part();
    return parts;
}

}  // namespace aerolith
