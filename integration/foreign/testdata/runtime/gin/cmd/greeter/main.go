// Greeter uses what ordinary Go servers use: templates, time zones, temporary files and signals.
package main

import (
	"context"
	"net/http"
	"os"
	"os/signal"
	"time"

	"github.com/gin-gonic/gin"
)

func main() {
	_, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	stop()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	defer stop()
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		panic(err)
	}
	router := gin.New()
	router.MaxMultipartMemory = 1 << 10
	router.LoadHTMLGlob("tmpl/*.html")
	router.GET("/", func(c *gin.Context) {
		c.HTML(http.StatusOK, "hello.html", gin.H{"name": c.Query("name"), "time": time.Unix(0, 0).In(berlin).Format("15:04")})
	})
	router.POST("/upload", func(c *gin.Context) {
		if file, err := c.FormFile("file"); err != nil {
			c.String(http.StatusBadRequest, err.Error())
		} else {
			c.String(http.StatusOK, "%d bytes", file.Size)
		}
	})
	router.GET("/try", func(c *gin.Context) {
		_, readErr := os.ReadFile(c.Query("file"))
		writeErr := os.WriteFile(c.Query("file"), nil, 0o600)
		c.String(http.StatusOK, "read %t, written %t", readErr == nil, writeErr == nil)
	})
	go router.Run()
	<-ctx.Done()
}
