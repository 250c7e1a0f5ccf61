import{i as r,j as m}from"./chunk-UOIKHO6C.js";import"./chunk-32RBL3I5.js";import"./chunk-TSOLHJXQ.js";import"./chunk-YC3MJHYJ.js";export{r as Rules,m as counted};
