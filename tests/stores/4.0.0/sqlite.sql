-- Written by release 4.0.0; see ../record.py.
PRAGMA auto_vacuum = 0;
PRAGMA application_id = 0;
PRAGMA user_version = 0;
PRAGMA journal_mode = wal;
BEGIN TRANSACTION;
CREATE TABLE actors (
  id TEXT PRIMARY KEY,
  token TEXT NOT NULL,
  version INTEGER NOT NULL DEFAULT 0,
  type TEXT NOT NULL DEFAULT '',
  state BLOB NOT NULL DEFAULT x'',
  created INTEGER NOT NULL DEFAULT 0,
  stamp TEXT NOT NULL DEFAULT '',
  digest INTEGER NOT NULL DEFAULT 0,
  state_version INTEGER NOT NULL DEFAULT 0
);
INSERT INTO "actors" VALUES('sum/main','1a30b1e4-de76-4e0d-98c8-bd6acb787b04',3,'google.protobuf.Int64Value',X'0814',1590968332483761955,'',0,2);
INSERT INTO "actors" VALUES('durable.counter/ann','5b7d932e-ed17-42cc-b207-0b65f726129b',3,'durable.Count',X'0803',1590968336011907536,'',0,3);
INSERT INTO "actors" VALUES('durable.counter/x--a_b','c0992ce9-0105-413c-b15f-e12e0dec6562',2,'durable.Count',X'0807',1590968336035370529,'',0,1);
INSERT INTO "actors" VALUES('durable.counter/receiver','e4c75d5d-2972-4678-a85f-503b29dee1c3',1,'durable.Count',X'0802',1590968336061574965,'',0,1);
INSERT INTO "actors" VALUES('neighbour.listed/a','dbba6e90-ca1b-47b8-b5b0-6378aedf0947',1,'google.protobuf.Field',X'18072205666F756E64',1590968336139172916,'name:342d2c7f410c number:5a60d46041a3',323781126233959832,1);
INSERT INTO "actors" VALUES('neighbour.ledger/busy0','365f6991-ae2e-4b75-9c4a-c1db90346925',1,'google.protobuf.Int64Value',X'0801',1590968336191342948,'',0,1);
CREATE TABLE events (
  position INTEGER PRIMARY KEY AUTOINCREMENT,
  id TEXT NOT NULL,
  at INTEGER NOT NULL,
  type TEXT NOT NULL,
  body BLOB NOT NULL,
  number INTEGER NOT NULL DEFAULT 0,
  tag INTEGER NOT NULL DEFAULT 0
);
INSERT INTO "events" VALUES(1,'durable.counter/ann',1590968336016797136,'durable.Add',X'080512067265636F7264',1,775832832);
INSERT INTO "events" VALUES(2,'durable.counter/x--a_b',1590968336041336739,'durable.Add',X'080712067265636F7264',1,1143048551);
INSERT INTO "events" VALUES(3,'source/a',1590968336073499559,'google.protobuf.Int32Value',X'0814',1,2293515596);
CREATE TABLE failures (
  id TEXT NOT NULL,
  digest INTEGER NOT NULL,
  first_at INTEGER NOT NULL,
  last_at INTEGER NOT NULL,
  occurrences INTEGER NOT NULL,
  failure BLOB NOT NULL,
  PRIMARY KEY (id, digest)
);
CREATE TABLE feed_progress (
  only_row INTEGER PRIMARY KEY,
  swept_id TEXT NOT NULL DEFAULT '',  -- the last horizon that the sweep has examined
  forgotten_number INTEGER NOT NULL DEFAULT 0  -- New histories begin above it.
);
INSERT INTO "feed_progress" VALUES(1,'',0);
CREATE TABLE forgiven_servers (server INTEGER PRIMARY KEY);
CREATE TABLE horizons (
  id TEXT PRIMARY KEY,
  number INTEGER NOT NULL,
  tag INTEGER NOT NULL,
  moved_at INTEGER NOT NULL DEFAULT 0
) WITHOUT ROWID;
CREATE TABLE index_entries (
  id TEXT NOT NULL,
  field TEXT NOT NULL,
  value BLOB NOT NULL,
  kind TEXT NOT NULL,
  PRIMARY KEY (id, field, value)
) WITHOUT ROWID;
INSERT INTO "index_entries" VALUES('neighbour.listed/a','name:342d2c7f410c',X'01666F756E64','neighbour.listed');
INSERT INTO "index_entries" VALUES('neighbour.listed/a','number:5a60d46041a3',X'018000000000000007','neighbour.listed');
CREATE TABLE losses (
  id TEXT PRIMARY KEY,
  version INTEGER NOT NULL,
  at INTEGER NOT NULL
);
CREATE TABLE marks (
  number INTEGER PRIMARY KEY,
  server INTEGER NOT NULL UNIQUE,
  commits INTEGER NOT NULL,
  at_ms INTEGER NOT NULL
);
INSERT INTO "marks" VALUES(1,-6794246383817068689,34,1590968336226);
CREATE TABLE messages (
  number INTEGER PRIMARY KEY AUTOINCREMENT,
  id TEXT NOT NULL,
  name TEXT NOT NULL,
  due INTEGER NOT NULL,
  attempts INTEGER NOT NULL DEFAULT 0,
  error TEXT NOT NULL DEFAULT '',
  body BLOB NOT NULL,
  schedule TEXT NOT NULL DEFAULT '',
  dead INTEGER NOT NULL DEFAULT 0,
  kind INTEGER NOT NULL DEFAULT 0,
  time_to_live_ms INTEGER NOT NULL DEFAULT 0,
  ended_at INTEGER NOT NULL DEFAULT 0,
  waits_until INTEGER NOT NULL DEFAULT 0
);
INSERT INTO "messages" VALUES(1,'sum/main','',4746663536128112442,0,'',X'7B226166746572223A226538386234343534633838623434353466227D','',0,2,0,0,0);
INSERT INTO "messages" VALUES(2,'durable.counter/x--a_b','later',1590971936049801865,0,'',X'97AB64757261626C652E416464A2080AB664757261626C652E636F756E7465722F782D2D615F628000ACCBFD07C06520EB7AD450FE8FBA3031453950484D464E4839454535415239425246594454484339','',0,4,0,0,0);
INSERT INTO "messages" VALUES(4,'neighbour.caller/early','0',1590968336158015514,0,'',X'97B4676F616B742E53746F7265644163746976697479DA00A30A056F74686572122439626432616437382D333435392D346363622D383132332D3139353664313832333131611A740A2A747970652E676F6F676C65617069732E636F6D2F676F6F676C652E70726F746F6275662E53747275637412460A0F0A046B696E6412071A056F746865720A1F0A0375726C12181A16687474703A2F2F736572766963652E746573742F6F6B0A120A05636F756E74120911000000000000F03FB66E65696768626F75722E63616C6C65722F6561726C798000A0BA3031453950484D46525046364A31334E454236565A4558535456','',0,3,0,0,0);
INSERT INTO "messages" VALUES(5,'durable.counter/yearly','new-year',1609459200000000000,0,'',X'96AB64757261626C652E416464A20801B664757261626C652E636F756E7465722F796561726C798000AC834A4EC1DFD1623567E114B2','1609459200000 utc 0 0 0 1 1 *',0,4,0,0,0);
INSERT INTO "messages" VALUES(7,'neighbour.ledger/busy0','',1590968336185608263,0,'',X'97BA676F6F676C652E70726F746F6275662E496E74333256616C7565A308F403B76E65696768626F75722E6C65646765722F73656E6465728000ACFE771649F6E620C7F2E40221BA3031453950484D46534E4352393358395341453657433833524B','',0,0,0,0,0);
INSERT INTO "messages" VALUES(8,'neighbour.ledger/busy0','',1590968336185608263,0,'',X'97BA676F6F676C652E70726F746F6275662E496E74333256616C7565A308F403B76E65696768626F75722E6C65646765722F73656E6465728000ACDE5A0B2F7A76241461D822A1BA3031453950484D46534E4352393358395341453657433833524B','',0,0,0,0,0);
CREATE TABLE meta (
  store TEXT PRIMARY KEY,
  layout INTEGER NOT NULL,
  oldest_version INTEGER NOT NULL DEFAULT 6,
  system TEXT NOT NULL DEFAULT '',
  forgotten INTEGER NOT NULL DEFAULT 0,
  generation INTEGER NOT NULL DEFAULT 0,
  lost_commits INTEGER NOT NULL DEFAULT 0,
  place TEXT NOT NULL DEFAULT ''
);
INSERT INTO "meta" VALUES('12167d4d-d57b-458b-b129-0a8b143bf1f6',8,8,'goakt',0,-8441960023534713231,0,'vm:/tmp/goakt-4yztl_gv/state.db');
CREATE TABLE record_batches (
  cluster TEXT NOT NULL,
  position INTEGER NOT NULL,
  tag INTEGER NOT NULL,
  PRIMARY KEY (cluster, position)
);
INSERT INTO "record_batches" VALUES('goakt',1,107049333659984711);
INSERT INTO "record_batches" VALUES('goakt',2,4500398328142299217);
INSERT INTO "record_batches" VALUES('goakt',3,240674199242933668);
INSERT INTO "record_batches" VALUES('goakt',4,8469098049099225505);
INSERT INTO "record_batches" VALUES('goakt',5,7086502189542326491);
INSERT INTO "record_batches" VALUES('goakt',6,-4026545139250032052);
INSERT INTO "record_batches" VALUES('goakt',7,5125460997146883281);
INSERT INTO "record_batches" VALUES('goakt',8,2096814135385274198);
INSERT INTO "record_batches" VALUES('goakt',9,-8098884692806022325);
INSERT INTO "record_batches" VALUES('goakt',10,694748916064652772);
INSERT INTO "record_batches" VALUES('goakt',11,-6161061583836784176);
INSERT INTO "record_batches" VALUES('goakt',12,5039284581340671926);
INSERT INTO "record_batches" VALUES('goakt',13,-5376412083064368266);
INSERT INTO "record_batches" VALUES('goakt',14,7292167202668653543);
INSERT INTO "record_batches" VALUES('goakt',15,7139174447421422781);
INSERT INTO "record_batches" VALUES('goakt',16,-6038421930117995555);
INSERT INTO "record_batches" VALUES('goakt',17,-5455196181243609874);
INSERT INTO "record_batches" VALUES('goakt',18,-7607086657871297164);
CREATE TABLE records (
  cluster TEXT NOT NULL,
  kind TEXT NOT NULL,
  key TEXT NOT NULL,
  position INTEGER NOT NULL,
  value BLOB,
  lineage BLOB NOT NULL,
  PRIMARY KEY (cluster, kind, key)
);
INSERT INTO "records" VALUES('goakt','crash','127.0.0.1:22589/1590968332226468473',2,X'0A0F3132372E302E302E313A323235383910F9B4849ACDA8908A16180220E2CDACACCEA8908A1630003A004000480050005800600068007000',X'0A0012002A0C08F482E9BAB881E0AC3F100230FEE1E8E8A62E3801');
INSERT INTO "records" VALUES('goakt','operation','op-74447cfd-01E9PHMDJ982EFY01ZWQ4VMKKD',6,X'0A08373434343763666412026E321A0A6E6F64652E647261696E22026E322A06736F636B6574321A3031453950484D444A324B324A42475343425135414E5457444838034098A7DAB6D3A8908A1648C8D3DAB6D3A8908A1650D1E09ECBD3A8908A1658006000680070008A010092012F7B226163746F7273223A5B5D2C226163746F72735472756E6361746564223A302C2272656D61696E696E67223A307D',X'0A0012002A0C0884E282FD86A2D8DF451006309BEDE8E8A62E3801');
INSERT INTO "records" VALUES('goakt','roll','roll',9,X'080E122F0A026E3212093132372E302E302E3118012218323032302D30352D33315432333A33383A35322E3932365A2801300012170A026E3112093132372E302E302E3118002200280030001A026E32221A3031453950484D4443384E5A4D505A4B41514A325147445250462A086336363734666531300238B3E7A89CB2B1908A1642226F702D726F6C6C2D3031453950484D4446435636454635364147435746515A4D39564A06736F636B657450E4BEB792D3A8908A16580560B0B2A7F6D4A8908A16680070008201009201380A0E636F6D6D616E642D6661696C6564122474686520636F6D6D616E6420666F72206E322068617320657869746564207769746820311A00980100A201A10A08FA8C1D08F180CC2C08C88DD62D08DFE2DE2E08C4D6BA3108D2B1C13108FBBBC33108EDF0C33108A0C5DC3108B7EA9C4808BF97E24D08E1CAFE5108F8CBA57408A99BC576089DAB838501088484DE960108FB82A1970108D2B8A3970108EDDCB4970108DFFBE8970108A0EFFA970108E4B9DC9D0108CD8BC09E010886E4DEB00108FBEAD6B80108DEB4ADD8010884E5D4F10108ED9ABEF20108D8A9C983020897A2B5840208D7A7D38D02089690D6960208F1A7CF9C0208FCFED09C0208EAFCD59C020883C2F09C0208CE9BAD9D0208958CB39D0208D89ED59D0208CAC0C5A90208A1A1CEA90208EEFDCCAA0208F7A4DBAA0208E5F3B7AD0208E8BF84AE0208D8EFC9AE02088C87BBB6020888DF9EB802089EA1A5B80208A1CDA7B80208F7C6ABB80208C5BBE3B80208AFC582B90208A696E3FC0208D39DFD880308A8CCC88F0308A5C7CD920308F6C0E3990308E0A5B2A30308AFBB81A70308FD9F83A70308B6FA83A70308C8D6B8A8030883A0C7A80308CEF985AA0308D29F92AB0308F2AE8EAD0308FDF7FBAF030888D2F2B4030880A7C3BF030888A2E8CA03088BC2A0F50308DBD2FB800408F3A8A692040898F3BFA104089CB3D4AD040882FFB1BC0408F4F3DBCE0408ADE1B0D30408CF94C5D60408F3EAF1E10408F7EEBAE90408E7C5B4F70408F582F6A20508AD919BBA05089EA6E6CE0508E0C689DB0508FCA2C2E70508EEBB9EF50508A4CED9800608DE92D58806088B8C82A90608A2E5A5E20608E9B5DCEA06088AF7FEF10608D08CB9F50608A3B1C7F50608EED5B4F60608F1ECC5F60608CA9ACFF6060887D2D8F60608D8D8F9F6060895B7CDF70608FCA3D1F70608B0BCDEFD0608AB9AF28707088AE5CE8B0708A4FF86B60708838AFFD40708E7AEFDD50708AD9BA6DC0708DE88D7DD070886EDE8DF07089F99E9DF0708F49490E2070881D2B38B0808A7A1949D0808FC8C9D9D0808B1BFAF9D08088EDBB19D0808EAC2E99D080883D8FC9D0808C09BED9F0808F991F79F0808EAFCC2B40808A2D79AB80808FDC3A6D90808A1FCB2DE0808C9F6A5EC080894BCFAED0808C0F2C7FE0808E793A3830908DB8CBB98090893B1949A0908D899B2A3090895DACDA4090883C3A3B10908DEE0B5B10908FAC9E5B10908C8D6EAB1090891F8FBB10908B5A5D3B20908ACDCF1B209089093C4BB0908E0A38EBE0908C9C3C8D20908ECD0A6D70908C2DCE0E80908FBEBCE850A0898E9B8900A08AA84C4900A08B19FC9900A08C383FE900A089DD9ADAB0A08FF838DB80A088DE8DEC00A08B0B2EFC40A08E88994CB0A08A5B5E3DE0A08E5D0BFF10A08F3EA82F50A089CF8FEFE0A08AECAD4890B08E3C0DC930B08ADD0F0AD0B08D2C7FABC0B08BAA6C8DC0B0891B2C9DC0B0885F3F2DE0B08DBB594E10B0890A49AE30B0898F1ABEE0B08F298A3F00B08D98EA5F00B08EEFDE8890C08DBD3AE910C08BFA5EEAB0C08FDBB8DB30C08C5BFC2C10C08E9E7B3C30C08E4FDFCC70C08DEA8D1D20C088EF7F1F50C08C794DB8B0D08D186F3910D08BE91BD9A0D08A8B498A90D08E3B4A3AB0D089ED1D8AC0D08BAAED1AE0D08CE9C8EC80D08B9FAD7CD0D08E1E7A9E20D08CEF3ADE20D08859EE6E20D08F7E9E6E20D089CA7FFE20D08AA85D5E30D08B8E2D8E30D08D382FDE30D08E9FBF9E50D08ED90EAED0D08AFDBC5EF0D08BACAD4F20D08A087EC850E08ADEDDA8A0E08EEEFFD8B0E08BBEDD38E0E08F9F4B5970E08A5CCC6AA0E08C1FEBFD60E0889C4FFF20E08F7CE86F70E08A595CDA70F08A6ECB4B10F0897A8AABB0F08BB8CE3CB0F08F7ACC7DC0F08E5F4F8E00F08D1F0AAE70F089BDB9BEE0F1000',X'0A0012002A0C08F482E9BAB881E0AC3F100930DDEFE8E8A62E3800');
INSERT INTO "records" VALUES('goakt','operation','op-74447cfd-01E9PHME05J1TV93V8NDEZXX0G',11,X'0A08373434343763666412026E321A0A6E6F64652E647261696E22026E322A0873687574646F776E3200380340B4F4E38AD5A8908A1648A4B9E48AD5A8908A1650CFC3919BD5A8908A1658006000680070008A010092012F7B226163746F7273223A5B5D2C226163746F72735472756E6361746564223A302C2272656D61696E696E67223A307D',X'0A0012002A0C0884E282FD86A2D8DF45100B30AAF0E8E8A62E3801');
INSERT INTO "records" VALUES('goakt','policy','zoned',12,X'0A0764656661756C74120020012A01613201623800',X'0A0012002A0C08F482E9BAB881E0AC3F100C30FEF6E8E8A62E3800');
INSERT INTO "records" VALUES('goakt','policy','demo.counter',13,X'0A046861736812001A026E3320023800',X'0A0012002A0C08F482E9BAB881E0AC3F100D30AFF7E8E8A62E3800');
INSERT INTO "records" VALUES('goakt','weight','n1',14,X'0832',X'0A0012002A0C08F482E9BAB881E0AC3F100E30E2F7E8E8A62E3800');
INSERT INTO "records" VALUES('goakt','pin','sum',15,X'0A026E31',X'0A0012002A0C08F482E9BAB881E0AC3F100F30EEF8E8E8A62E3800');
INSERT INTO "records" VALUES('goakt','schedule','often',16,X'0A0373756D10ECFAE8E8A62E18C80122002A0030003A1A676F6F676C652E70726F746F6275662E496E74363456616C756542044341453D',X'0A0012002A0C08F482E9BAB881E0AC3F101030A7F9E8E8A62E3800');
INSERT INTO "records" VALUES('goakt','rule_changes','cluster',17,X'080610F8AF989B88A08AC7B401',X'0A0012002A0C08F482E9BAB881E0AC3F101130FAF9E8E8A62E3800');
INSERT INTO "records" VALUES('goakt','schedule','nightly',17,X'0A0373756D10001800220B3020302033202A202A202A2A0D4575726F70652F4265726C696E30003A1A676F6F676C652E70726F746F6275662E496E74363456616C75654200',X'0A0012002A0C08F482E9BAB881E0AC3F101130FAF9E8E8A62E3800');
INSERT INTO "records" VALUES('goakt','declaration','till',18,X'0A0473686F70120C64656D6F2E636F756E7465721A002208080110002800300028003000380042004802',X'0A0012002A0C08F482E9BAB881E0AC3F1012308BFBE8E8A62E3800');
CREATE TABLE replies (
  id TEXT NOT NULL,
  key TEXT NOT NULL,
  expires INTEGER NOT NULL,
  body BLOB NOT NULL,
  PRIMARY KEY (id, key)
);
INSERT INTO "replies" VALUES('durable.counter/ann','added',4744568336017142774,X'94CF7BF856676CDE7D39AD64757261626C652E436F756E74A2080590');
INSERT INTO "replies" VALUES('durable.counter/ann','refused',4744568336026623234,X'94CF225F740349A9A433A0A095A475736572AF64757261626C652E52656675736564B272656675736564206173206F726465726564A000');
INSERT INTO "replies" VALUES('source/a','7d15233a-8a29-4136-a28f-2fdc2d112a4b',4744568336073535245,X'94CF0FA56FFB6FB80FAAA0A095A86E6F5F7265706C79B26572726F72732E6572726F72537472696E67DA002D746865206163746F722068616E646C656420746865206D65737361676520776974686F75742061207265706C79A000');
INSERT INTO "replies" VALUES('neighbour.caller/early','start',4744568336158135119,X'94CFE4FB6ADF41031F49A0A095A86E6F5F7265706C79B26572726F72732E6572726F72537472696E67DA002D746865206163746F722068616E646C656420746865206D65737361676520776974686F75742061207265706C79A000');
CREATE TABLE stored_actors (
  cluster TEXT NOT NULL,
  name TEXT NOT NULL,
  token INTEGER NOT NULL,
  owner TEXT NOT NULL,
  record BLOB NOT NULL,
  children BLOB NOT NULL,
  state BLOB NOT NULL,
  PRIMARY KEY (cluster, name)
);
INSERT INTO "stored_actors" VALUES('goakt','sum',-9104210152113722993,'127.0.0.1:22589/1590968332226468473/0',X'0A21676F616B743A2F2F676F616B74403132372E302E302E313A32323538392F73756D120C64656D6F2E636F756E74657220012A021A00622434633933303932372D396237632D346363322D396433312D363833666233333734313236A006F9B4849ACDA8908A16',X'',X'22020803');
INSERT INTO "stored_actors" VALUES('goakt','kept',-322245720290976759,'127.0.0.1:22589/1590968332226468473/0',X'0A22676F616B743A2F2F676F616B74403132372E302E302E313A32323538392F6B657074120C64656D6F2E636F756E74657220012A021A00622463316161303562632D623966632D346536332D383433622D383236623862656231313035A006F9B4849ACDA8908A16',X'32220A0A6B6570742F696E6E6572120C64656D6F2E636F756E7465721A062A021A004200',X'2202080732260A0A6B6570742F696E6E6572120C64656D6F2E636F756E7465721A062A021A00420022020808');
INSERT INTO "stored_actors" VALUES('goakt','till',-4316729216962097345,'127.0.0.1:22589/1590968332226468473/0',X'0A22676F616B743A2F2F676F616B74403132372E302E302E313A32323538392F74696C6C120C64656D6F2E636F756E74657220012A021A00622437386139623731352D326464642D343166382D383434372D333137636539336430393235A006F9B4849ACDA8908A16',X'',X'22020809');
CREATE TABLE tombstones (
  id TEXT NOT NULL,
  created INTEGER NOT NULL,
  expires INTEGER NOT NULL,
  PRIMARY KEY (id, created)
);
INSERT INTO "tombstones" VALUES('source/a',1590968336070168451,1590971936217730286);
INSERT INTO "tombstones" VALUES('neighbour.ledger/sender',1590968336183845687,1590971936221493354);
INSERT INTO "tombstones" VALUES('neighbour.caller/early',1590968336155519323,1590971936223465523);
INSERT INTO "tombstones" VALUES('durable.counter/yearly',1590968336172459694,1590971936231245784);
CREATE TABLE type_catalog (
  is_only_row INTEGER PRIMARY KEY CHECK (is_only_row = 1),
  document TEXT NOT NULL
);
INSERT INTO "type_catalog" VALUES(1,'{"builds":[{"digest":4051268397,"generation":1}],"features":[906439,14445441,35056359,41738250,47097580,72105821,80066068,140313557,140339395,154759279,162472438,163538020,178037892,188540426,229754060,236702275,242905207,250055899,275030517,313304809,328326078,348554652,348558342,350891616,352053314,367143196,378328307,409513897,417620150,418291633,438185513,460887694,468028541,495056013,507873848,529403287,535780927,539117825,576853728,581847195,583149117,595766656,598757228,606551493,615093218,622633154,637036755,644149827,651945466,670796006,675086124,679448930,710302854,723990891,737224260,743272820,747879097,752289641,771065918,782241438,794080884,801012082,801620149,809046837,828089925,861777728,869605226,875746810,876411202,891380332,900616726,906512554,910022784,916738960,924254110,930219426,938248205,946739082,949783144,1005276276,1010662595,1011890850,1012293685,1029151033,1035167292,1043859127,1046554130,1076260649,1078116503,1082674051,1087774897,1095600445,1107630550,1110013117,1136100065,1144032918,1147629982,1151868222,1152428256,1161696047,1162767314,1165944204,1177305949,1189145547,1207062347,1209557504,1220526201,1222362754,1233369847,1247866983,1295359832,1301094743,1311100479,1323718378,1326306873,1330684447,1333589051,1345697986,1353769427,1355603744,1377674044,1416110090,1434052260,1438991510,1456426293,1464790443,1465237493,1468145147,1476521777,1482486837,1518474374,1530092755,1541888425,1549507944,1552379812,1553994946,1558091823,1560878605,1566814641,1582989042,1587197563,1590836440,1602767178,1623668136,1699822334,1731989627,1733063711,1733401718,1743536122,1752098002,1754924345,1755756428,1757483049,1767908446,1778987935,1789411134,1791768031,1792680822,1807388408,1818202109,1824218662,1834098038,1839357744,1848463768,1853288156,1871723420,1881563655,1892545419,1936027806,1943316184,1946681824,1963000787,1972297429,2001775247,2003805450,2011445314,2014191756,2021446040,2032046284,2040001419,2055284273,2056357963,2062536360,2084320447,2093791311,2127962524,2153180294,2174145711,2206267501,2254819484,2269717784,2280897787,2284670885,2287000597,2288817597,2299807174,2311951804,2342596522,2354936719,2362668358,2369250414,2375077438,2377185014,2380151465,2383789105,2390370588,2418210680,2437419919,2447211601,2449986145,2459902110,2471462707,2480926556,2482150679,2483098227,2500072549,2512877441,2512888800,2513014197,2516576554,2518095028,2522739591,2534142379,2538386181,2540907723,2544734576,2550338673,2567243891,2571191331,2573924716,2599329567,2600596302,2601690627,2610815594,2632426197,2645705039,2667032044,2686025085,2696627854,2715370425,2740494936,2756117679,2768602413,2777090599,2781702296,2784933433,2791072652,2802855284,2808169024,2814983161,2847454078,2875045816,2898020911,2900478774,2900529586,2909557873,2912693801,2914837733,2918241810,2969638287,2973135620,2984930983,2993869118,2996134008,2997432329,3029044933,3032977861,3038129280,3038363748,3052822716,3063197899,3071743522,3096390805,3123714111,3136406030,3150402260,3171319018,3200360209,3204388139,3215172728,3240611951,3247062124,3250108931,3251756157,3270016108,3302698181,3316169644,3363188520,3375319222,3405622642,3413703296,3454040644,3470129728,3472420561,3498792063,3520066373,3529316833,3554931134,3590690980,3591744022,3601418338,3606144993,3618035547,3635120668,3657636332,3657885565,3658931855,3661237234,3665166150,3689940653,3692851455,3699793237,3707392410,3732276577,3743289716,3746277907,3751458566,3771085277,3796009561,3808339614,3810809703,3810983592,3816596532,3820527182,3829876330,3831070076,3832814049,3836155766,3851832757,3855587967,3857651754,3872652143,3891082769,3898461550,3904014163,3906336177,3908668483,3913583499,3924167488,3946679358,3960956718,3961197129,3975665748,3985349030,3998600803,4000198543,4016649639,4019764646,4049332630,4076475488,4081570658,4098614217,4114400527,4118189549,4133222936,4134707596,4163830207,4181135515,4190888209,4207478503,4232221667,4262046364,4264643243,4279284705,4279952834,4284665190],"handlers":{"bystander.durable":{"activity hasty":"","activity patient":"","google.protobuf.Empty":""},"durable.counter":{"activity hasty":"","activity patient":"","durable.Add":"","durable.Erase":"","durable.Get":"","durable.Pad":"","durable.Remind":"","durable.Transfer":"","goakt.DeliveryFailed":""},"flow.book":{"activity hasty":"","activity patient":"","durable.Get":"","durable.Item":"","durable.Produce":""},"neighbour.caller":{"activity hasty":"","activity patient":"","goakt.ActivityAccepted":"","goakt.ActivityFailed":"","google.protobuf.Empty":"","google.protobuf.StringValue":"","google.protobuf.Struct":"","google.protobuf.Value":""},"neighbour.ledger":{"activity hasty":"","activity patient":"","google.protobuf.Empty":"","google.protobuf.Int32Value":"","google.protobuf.StringValue":"","google.protobuf.Struct":""},"neighbour.listed":{"activity hasty":"","activity patient":"","google.protobuf.Field":""},"source":{"activity hasty":"","activity patient":"","google.protobuf.DoubleValue":"","google.protobuf.Int32Value":"","google.protobuf.StringValue":"","google.protobuf.Struct":"","google.protobuf.UInt32Value":""},"sum":{"Recorded<google.protobuf.Int32Value>":"","activity hasty":"","activity patient":"","google.protobuf.Empty":""}},"types":{"durable.Add":[{"name":"amount","number":1,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"then","number":2,"oneof":"","removed":false,"type":"string","typeName":""}],"durable.Count":[{"name":"value","number":1,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"padding","number":2,"oneof":"","removed":false,"type":"string","typeName":""}],"durable.Erase":[],"durable.Get":[],"durable.Item":[{"name":"number","number":1,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"book","number":2,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"is_refused","number":3,"oneof":"","removed":false,"type":"bool","typeName":""}],"durable.Items":[{"name":"produced","number":1,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"received","number":2,"oneof":"","removed":false,"type":"repeated int32","typeName":""}],"durable.Pad":[{"name":"bytes","number":1,"oneof":"","removed":false,"type":"int32","typeName":""}],"durable.Produce":[{"name":"up_to","number":1,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"outbox","number":2,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"refused","number":3,"oneof":"","removed":false,"type":"int32","typeName":""}],"durable.Remind":[{"name":"name","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"delay_ms","number":2,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"amount","number":3,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"cancel","number":4,"oneof":"","removed":false,"type":"bool","typeName":""},{"name":"then","number":5,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"cron","number":6,"oneof":"","removed":false,"type":"string","typeName":""}],"durable.Transfer":[{"name":"to","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"amount","number":2,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"then","number":3,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"further_copies","number":4,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"max_attempts","number":5,"oneof":"","removed":false,"type":"int32","typeName":""}],"goakt.ActivityAccepted":[{"name":"name","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"kind","number":2,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"id","number":3,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"request","number":4,"oneof":"","removed":false,"type":"message","typeName":"google.protobuf.Any"},{"name":"reason","number":5,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"status","number":6,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"body","number":7,"oneof":"","removed":false,"type":"bytes","typeName":""}],"goakt.ActivityFailed":[{"name":"name","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"kind","number":2,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"id","number":3,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"request","number":4,"oneof":"","removed":false,"type":"message","typeName":"google.protobuf.Any"},{"name":"error","number":5,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"error_type","number":6,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"attempts","number":7,"oneof":"","removed":false,"type":"int32","typeName":""}],"goakt.DeliveryFailed":[{"name":"receiver","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"reminder","number":2,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"message","number":3,"oneof":"","removed":false,"type":"message","typeName":"google.protobuf.Any"},{"name":"error","number":4,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"error_type","number":5,"oneof":"","removed":false,"type":"string","typeName":""}],"google.protobuf.Any":[{"name":"type_url","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"value","number":2,"oneof":"","removed":false,"type":"bytes","typeName":""}],"google.protobuf.DoubleValue":[{"name":"value","number":1,"oneof":"","removed":false,"type":"double","typeName":""}],"google.protobuf.Empty":[],"google.protobuf.Field":[{"name":"kind","number":1,"oneof":"","removed":false,"type":"enum","typeName":"google.protobuf.Field.Kind"},{"name":"cardinality","number":2,"oneof":"","removed":false,"type":"enum","typeName":"google.protobuf.Field.Cardinality"},{"name":"number","number":3,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"name","number":4,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"type_url","number":6,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"oneof_index","number":7,"oneof":"","removed":false,"type":"int32","typeName":""},{"name":"packed","number":8,"oneof":"","removed":false,"type":"bool","typeName":""},{"name":"options","number":9,"oneof":"","removed":false,"type":"repeated message","typeName":"google.protobuf.Option"},{"name":"json_name","number":10,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"default_value","number":11,"oneof":"","removed":false,"type":"string","typeName":""}],"google.protobuf.Field.Cardinality":[{"name":"CARDINALITY_UNKNOWN","number":0,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"CARDINALITY_OPTIONAL","number":1,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"CARDINALITY_REQUIRED","number":2,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"CARDINALITY_REPEATED","number":3,"oneof":"","removed":false,"type":"enum value","typeName":""}],"google.protobuf.Field.Kind":[{"name":"TYPE_UNKNOWN","number":0,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_DOUBLE","number":1,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_FLOAT","number":2,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_INT64","number":3,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_UINT64","number":4,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_INT32","number":5,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_FIXED64","number":6,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_FIXED32","number":7,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_BOOL","number":8,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_STRING","number":9,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_GROUP","number":10,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_MESSAGE","number":11,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_BYTES","number":12,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_UINT32","number":13,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_ENUM","number":14,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_SFIXED32","number":15,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_SFIXED64","number":16,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_SINT32","number":17,"oneof":"","removed":false,"type":"enum value","typeName":""},{"name":"TYPE_SINT64","number":18,"oneof":"","removed":false,"type":"enum value","typeName":""}],"google.protobuf.Int32Value":[{"name":"value","number":1,"oneof":"","removed":false,"type":"int32","typeName":""}],"google.protobuf.Int64Value":[{"name":"value","number":1,"oneof":"","removed":false,"type":"int64","typeName":""}],"google.protobuf.ListValue":[{"name":"values","number":1,"oneof":"","removed":false,"type":"repeated message","typeName":"google.protobuf.Value"}],"google.protobuf.NullValue":[{"name":"NULL_VALUE","number":0,"oneof":"","removed":false,"type":"enum value","typeName":""}],"google.protobuf.Option":[{"name":"name","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"value","number":2,"oneof":"","removed":false,"type":"message","typeName":"google.protobuf.Any"}],"google.protobuf.StringValue":[{"name":"value","number":1,"oneof":"","removed":false,"type":"string","typeName":""}],"google.protobuf.Struct":[{"name":"fields","number":1,"oneof":"","removed":false,"type":"map of message","typeName":"google.protobuf.Struct.FieldsEntry"}],"google.protobuf.Struct.FieldsEntry":[{"name":"key","number":1,"oneof":"","removed":false,"type":"string","typeName":""},{"name":"value","number":2,"oneof":"","removed":false,"type":"message","typeName":"google.protobuf.Value"}],"google.protobuf.UInt32Value":[{"name":"value","number":1,"oneof":"","removed":false,"type":"uint32","typeName":""}],"google.protobuf.Value":[{"name":"null_value","number":1,"oneof":"kind","removed":false,"type":"enum","typeName":"google.protobuf.NullValue"},{"name":"number_value","number":2,"oneof":"kind","removed":false,"type":"double","typeName":""},{"name":"string_value","number":3,"oneof":"kind","removed":false,"type":"string","typeName":""},{"name":"bool_value","number":4,"oneof":"kind","removed":false,"type":"bool","typeName":""},{"name":"struct_value","number":5,"oneof":"kind","removed":false,"type":"message","typeName":"google.protobuf.Struct"},{"name":"list_value","number":6,"oneof":"kind","removed":false,"type":"message","typeName":"google.protobuf.ListValue"}]}}');
CREATE TABLE wake_ups (
  id TEXT PRIMARY KEY,
  kind TEXT NOT NULL,
  at INTEGER NOT NULL,
  is_reminder INTEGER NOT NULL DEFAULT 0,
  was_taken INTEGER NOT NULL DEFAULT 0
) WITHOUT ROWID;
INSERT INTO "wake_ups" VALUES('durable.counter/x--a_b','durable.counter',1590971936049801865,1,0);
INSERT INTO "wake_ups" VALUES('durable.counter/yearly','durable.counter',1609459200000000000,1,0);
INSERT INTO "wake_ups" VALUES('neighbour.caller/early','neighbour.caller',1590968336158015514,1,0);
INSERT INTO "wake_ups" VALUES('neighbour.ledger/busy0','neighbour.ledger',1590968341185608263,0,1);
INSERT INTO "wake_ups" VALUES('sum/main','sum',4746663532515291547,1,0);
CREATE INDEX tombstones_by_expiry ON tombstones (expires);
CREATE INDEX messages_by_id ON messages (id);
CREATE INDEX reminders ON messages (id, kind, name) WHERE kind <> 0;
CREATE INDEX activities ON messages (id, name) WHERE kind = 3;
CREATE INDEX reminder_queue ON messages (id, due) WHERE kind <> 0 AND attempts = 0;
CREATE INDEX sent_queue ON messages (id) WHERE kind = 0 AND attempts = 0;
CREATE INDEX retry_queue ON messages (id, due) WHERE attempts > 0 AND dead = 0;
CREATE INDEX dead_letters ON messages (id) WHERE dead;
CREATE INDEX wake_ups_by_time ON wake_ups (kind, at);
CREATE INDEX wake_ups_of_reminders ON wake_ups (kind, at) WHERE is_reminder;
CREATE INDEX replies_by_actor ON replies (id, expires);
CREATE INDEX replies_by_expiry ON replies (expires);
CREATE INDEX histories ON events (id, number);
CREATE INDEX entries_by_value ON index_entries (kind, field, value, id);
CREATE INDEX stamps ON actors (substr(id, 1, instr(id, '/') - 1), stamp, id) WHERE type <> '';
CREATE INDEX empty_rows ON actors (id) WHERE type = '';
CREATE INDEX failures_by_time ON failures (last_at);
CREATE INDEX records_in_order ON records (cluster, position);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('messages',8);
INSERT INTO "sqlite_sequence" VALUES('events',3);
COMMIT;
