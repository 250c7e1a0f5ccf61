import{b as r,c as m}from"./chunk-GPKSMTHH.js";import"./chunk-GFVDTPMY.js";import"./chunk-MH3WRS3N.js";export{r as Calendars,m as closedWords};
