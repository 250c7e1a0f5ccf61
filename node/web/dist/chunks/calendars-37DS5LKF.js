import{b as r,c as m}from"./chunk-ZDJ4Y6OJ.js";import"./chunk-IONFKSAE.js";import"./chunk-APM343L2.js";export{r as Calendars,m as closedWords};
