#include "wire/conversation.h"
#include "wire/messages/arguments.h"
#include "wire/messages/list.h"
#include "wire/protocol/message_writer.h"

namespace aerolith {

namespace {

Status handle_bind(Conversation& conversation, MessageReader& body) {
    std::string_view portal = TRY(body.text());
    std::string_view statement = TRY(body.text());
    std::vector<ValueFormat> formats = TRY(read_formats(body));
    auto count = static_cast<std::uint16_t>(TRY(body.int16()));
    if (formats.size() > 1 && formats.size() != count) {
        return error(SqlState::kProtocolViolation,
                     "bind message has {} parameter formats but {} parameters", formats.size(),
                     count);
    }
    std::vector<Session::ParameterValue> parameters =
        TRY(read_arguments(body, count, formats, conversation.session().client_encoding()));
    std::vector<ValueFormat> result_formats = TRY(read_formats(body));
    TRY(body.finish());
    TRY(conversation.session().bind(portal, statement, parameters, result_formats));
    write_empty_message(conversation.output(), '2');
    return {};
}

}  // namespace

const MessageKind kBindMessage{.type = 'B',
                               .name = "Bind",
                               .size = MessageSize::kLarge,
                               .after_error = AfterError::kSkipToSync,
                               .handle = handle_bind};

}  // namespace aerolith
