import{b as r,c as m}from"./chunk-XV4WUD3L.js";import"./chunk-Z3XGB7TI.js";import"./chunk-CVGOAYF4.js";export{r as Calendars,m as closedWords};
