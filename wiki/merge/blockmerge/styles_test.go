package blockmerge_test

import (
	"fmt"
	"strings"
)

// style is how a simulated page writes its items.
type style string

const (
	tasks      style = "tasks"
	table      style = "table"
	prose      style = "prose"
	chinese    style = "Chinese"
	checklists style = "equal checklists" // each section begins with the same tasks
	likeLines  style = "like lines"
	plainLines style = "plain lines"
	quoted     style = "quotation" // the whole page
	inCode     style = "code"      // likewise
)

const wordsPerField = 30

var (
	english = [wordFields][]string{
		strings.Fields(`check paint order clean repair count move test label weigh inspect replace lock empty fill
			measure return sort sell store wash oil pack fetch mount seal drain load scan cover`),
		strings.Fields(`pump roof fence radio boat tent stove cable filter ladder engine window tank battery valve
			gate mast shelf lamp rope crate drill pipe chair net saw hose tyre map bench`),
		strings.Fields(`harbour school clinic depot bridge mill farm camp quarry market office garage chapel tower barn
			dock yard well dam lodge hangar cellar attic kiosk orchard station library kitchen shed ferry`),
		strings.Fields(`Ann Bob Cem Dia Eva Finn Gus Hana Ivo Jan Kim Lea Max Nia Omar
			Pia Raj Sue Tom Uma Vic Wen Xia Yan Zoe Abe Bea Cal Dov Eli`),
	}
	han = [wordFields][]string{
		strings.Fields("检查 粉刷 订购 清洁 修理 清点 搬运 测试 标记 称量 更换 锁好 倒空 装满 测量 归还 整理 出售 存放 冲洗 包装 领取 安装 密封 排干 装载 扫描 遮盖 拆除 登记"),
		strings.Fields("水泵 屋顶 围栏 电台 小船 帐篷 炉子 电缆 滤芯 梯子 引擎 窗户 水箱 电池 阀门 大门 桅杆 货架 台灯 绳索 木箱 电钻 管道 椅子 渔网 锯条 软管 轮胎 地图 长凳"),
		strings.Fields("港口 学校 诊所 仓库 桥头 磨坊 农场 营地 矿山 市场 办公室 车库 礼堂 塔楼 谷仓 码头 后院 井边 水坝 旅馆 机库 地窖 阁楼 报亭 果园 车站 书馆 厨房 工棚 渡口"),
		strings.Fields("张伟 王芳 李娜 刘洋 陈静 杨帆 赵磊 黄敏 周杰 吴霞 徐明 孙丽 胡军 朱琳 高峰 林涛 何平 郭刚 马超 罗娟 梁波 宋佳 郑爽 谢宁 韩雪 唐亮 冯云 于飞 董华 萧然"),
	}
)

// line writes an item.
func (s style) line(v values) string {
	form := v[fieldForm]
	pick := func(words string) string {
		all := strings.Fields(words)
		word := all[form%len(all)]
		form /= len(all)
		return word
	}
	verb, thing, place, person := english[0][v[0]], english[1][v[1]], english[2][v[2]], english[3][v[3]]
	box, state := " x"[v[fieldTick]], []string{"open", "done"}[v[fieldTick]]
	sentence := strings.Join([]string{
		verb, pick("the our one each that old new big his her"),
		thing, pick("at near behind in from beside for under outside opposite"),
		place, pick("with ask tell by via call mail see thank remind"), person,
	}, " ")
	switch s {
	case table:
		return fmt.Sprintf("| %s | %s | %s | %s | %s |\n", verb, thing, place, person, state)
	case prose:
		return fmt.Sprintf("%s %s today. It is %s.\n", pick("We They You I Please Now Always Never"), sentence, state)
	case chinese:
		return fmt.Sprintf("- [%c] %s%s%s%s，在%s，由%s负责。\n", box,
			pick("请 先 再 快 尽早 今天 周一 稍后"), han[0][v[0]], pick("那个 这些 旧的 新的 所有 两个"), han[1][v[1]], han[2][v[2]], han[3][v[3]])
	case likeLines:
		return fmt.Sprintf("- [%c] Please %s the %s at the %s with %s\n", box, verb, thing, place, person)
	case plainLines, inCode:
		return fmt.Sprintf("%s %s %s\n", sentence, pick("is was stays seems"), state)
	case quoted:
		return "> " + tasks.line(v)
	}
	when := pick("now soon today first later maybe also again please quickly then finally gently just Monday Friday")
	return fmt.Sprintf("- [%c] %s %s\n", box, when, sentence)
}

// page writes the lines of all sections.
func (s style) page(lines [sections][]string) string {
	var text strings.Builder
	for i, title := range [sections]string{"To do", "Doing", "Done"} {
		head, between, end := "## "+title+"\n\n", "", "\n"
		switch s {
		case table:
			head += "| what | thing | where | who | state |\n|---|---|---|---|---|\n"
		case prose:
			between = "\n"
		case quoted:
			head, end = "> ## "+title+"\n>\n", ">\n"
		case inCode:
			head = "[" + title + "]\n"
		}
		text.WriteString(head + strings.Join(lines[i], between) + end)
	}
	if s == inCode {
		return "```\n" + text.String() + "```\n"
	}
	return text.String() + "End of page.\n"
}
